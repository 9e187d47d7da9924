#include "node/sinks.hpp"

#include <algorithm>
#include <format>
#include <stdexcept>
#include <utility>

#include "application/partition_sink.hpp"
#include "config/plugin_choice.hpp"
#include "datadir/rejoin_mark.hpp"
#include "events/callback_sink.hpp"
#include "events/local_cursor.hpp"
#include "events/scoped_cursor.hpp"
#include "isolation/isolated_plugin.hpp"
#include "node/cursor_names.hpp"

namespace clusterkit {
namespace {

bool touches(const facade::ReloadView& view, const std::string& section) {
  return std::any_of(view.taken.begin(), view.taken.end(),
                     [&](const facade::ReloadView::Key& key) { return key.key.starts_with(section + "."); });
}

bool hasSink(const Settings& settings, const std::string& name) {
  return std::any_of(settings.sinks.begin(), settings.sinks.end(),
                     [&](const SinkSettings& sink) { return sink.rules.name == name; });
}

std::vector<SinkRules> rulesOfSinks(const Settings& settings, const std::vector<ChosenPlugin>& plugins) {
  std::vector<SinkRules> rules;
  for (std::size_t i = 0; i < plugins.size(); ++i) rules.push_back(rulesOf(settings.sinks[i], plugins[i]));
  return rules;
}

bool sameValues(const ConfigSection& a, const ConfigSection& b) {
  return std::equal(
      a.values.begin(), a.values.end(), b.values.begin(), b.values.end(),
      [](const auto& x, const auto& y) { return x.first == y.first && x.second.text == y.second.text; });
}

std::string noteOnRemoval(const std::string& sink, std::uint64_t waiting) {
  const std::string events =
      std::format(" with up to {} event{} that it had not delivered", waiting, waiting == 1 ? "" : "s");
  return std::format(
      "sink {0} was removed{1}; the node keeps its events for {2} days, or until you run clusterkit sink "
      "retire {0}",
      sink, waiting != 0 ? events : "", kMissingSinkRetention.count());
}

// Stands in for a plugin that is not created. Its sink is in the failed state, and delivers nothing.
class AbsentSink final : public SinkPort {
 public:
  explicit AbsentSink(EventLoop& loop) : loop_(loop) {}
  void deliver(OutgoingEvent, Answered responded) override {
    loop_.post([responded = std::move(responded)]() mutable { responded({Status::Again, {}, {}}); });
  }
  void stop(MonotonicTime, Task done) override { loop_.post(std::move(done)); }

 private:
  EventLoop& loop_;
};

// Waits for several sinks that stop or start concurrently.
struct Exchange {
  std::size_t open = 1;  // The initial 1 is the caller's, which is still starting them.
  std::vector<std::string> problems;
  std::function<void(std::vector<std::string>)> done;

  void end() {
    if (--open == 0) done(std::move(problems));
  }
};

}  // namespace

Sinks::Sinks(NodeBase& base, PluginStack& stack, Settings& settings, std::vector<ChosenPlugin>& plugins,
             SinkUse use)
    : base_(base),
      stack_(stack),
      settings_(settings),
      plugins_(plugins),
      deadLetters_(base.loop, base.diskWorker, base.log, settings.node.dataDir / "dead-letters") {
  for (std::size_t i = 0; i < plugins_.size(); ++i) {
    if (use == SinkUse::Run && recallCrashes(settings_.sinks[i], plugins_[i]))
      ports_.push_back(std::make_unique<AbsentSink>(base_.loop));
    else
      ports_.push_back(makeSink(settings_.sinks[i], plugins_[i], use));
  }
}

std::shared_ptr<CrashRecord> Sinks::crashRecordOf(const SinkSettings& sink,
                                                  const ChosenPlugin& plugin) const {
  return std::make_shared<CrashRecord>(
      base_.loop, base_.diskWorker, settings_.node.dataDir / "sink-crashes" / sink.rules.name,
      nameOf(plugin.component, plugin.options.config()).text(), plugin.sha256);
}

// Returns true if even creating the plugin may crash the node again.
bool Sinks::recallCrashes(const SinkSettings& sink, const ChosenPlugin& plugin) {
  const auto& record = crashes_[sink.rules.name] = crashRecordOf(sink, plugin);
  if (plugin.isolated) return false;
  if (const std::error_code error = record->read())
    base_.log.warn("sink_crashes_not_read", {{"sink", sink.rules.name}, {"reason", error.message()}});
  record->watch();
  return record->history().guiltyPlugin().has_value();
}

std::unique_ptr<SinkPort> Sinks::makeSink(const SinkSettings& sink, const ChosenPlugin& plugin,
                                          SinkUse use) try {
  return makeSinkPort(sink, plugin, use, stack_.parts(), base_.stopping,
                      [this, name = sink.rules.name](const Failure& why) {
                        if (journal_) journal_->fail(name, why.text);
                      });
} catch (const PluginError& error) {
  refuseOptions("sink." + sink.rules.name, sink.section.origin, error);
}

EventJournal::NewSink Sinks::placed(const SinkSettings& sink, const ChosenPlugin& plugin,
                                    std::unique_ptr<SinkPort> port, std::shared_ptr<CrashRecord> crashes,
                                    MissingCursor missing) {
  std::unique_ptr<CursorStore> cursors;
  if (sink.rules.copies())
    cursors = std::make_unique<LocalCursor>(stack_.store(), dropCursorOf(sink.rules));
  else
    cursors =
        std::make_unique<ScopedCursor>(base_.loop, base_.coordinator, stack_.store(), sink.rules, missing);
  return {rulesOf(sink, plugin),
          {sink.plugin, plugin.version, plugin.file},
          std::move(port),
          std::move(cursors),
          std::move(crashes),
          {},
          sink.rules.copies() ? PartitionSink::make : nullptr};
}

// Creates a sink off the node loop, and has it confirm that it would work.
EventJournal::NewSink Sinks::probedSink(const SinkSettings& sink, const ChosenPlugin& plugin) {
  auto port = makeSink(sink, plugin, SinkUse::Check);
  port->probe();
  return placed(sink, plugin, std::move(port), crashRecordOf(sink, plugin), MissingCursor::NewSink);
}

void Sinks::start(NodeRun run, ReloadTurns& turns, SinkSource source, Hooks hooks,
                  std::vector<DataHook> dataHooks, std::function<void()> onHookProgress) {
  BacklogSource backlogs{[this](const std::string& sink) { return journal_->backlogOf(sink); },
                         [this](const std::string& sink) { journal_->discardBacklog(sink); }};
  roster_ =
      std::make_unique<SinkRoster>(SinkRoster::Parts{base_.loop, stack_.store(), base_.coordinator, base_.log,
                                                     run, std::move(backlogs), [this] { listLocalSinks(); }},
                                   rulesOfSinks(settings_, plugins_));
  findBacklogs();
  EventJournal::Parts parts{base_.loop,        base_.workers,    base_.log,    base_.metrics,
                            base_.coordinator, base_.eventLines, deadLetters_, run};
  parts.nodeId = settings_.node.id;
  parts.onHookProgress = std::move(onHookProgress);
  if (settings_.node.sinkBacklog != 0)
    parts.makeBacklog = [this](const std::string& sink) {
      return std::make_shared<SinkBacklog>(
          SinkBacklog::Parts{base_.loop, base_.diskWorker, base_.log, base_.metrics}, sink,
          backlogDirectory(settings_.node.dataDir, sink), settings_.node.sinkBacklog);
    };
  journal_ = std::make_unique<EventJournal>(parts);
  reload_ = std::make_unique<SinkReload>(
      base_.loop, base_.workers, *journal_, turns, withRunningAccess(std::move(source)),
      [this](const SinkSettings& sink, const ChosenPlugin& plugin) { return probedSink(sink, plugin); },
      [this](ChosenSink sink) { sinkTaken(std::move(sink)); });
  control_ = std::make_unique<JournalControl>(base_.loop, base_.coordinator, *journal_, *roster_,
                                              deadLetters_, *reload_, settings_.node.id, run.boot);
  // The first status already has the numbers, unless the disk is slow.
  for (const SinkSettings& sink : settings_.sinks) deadLetters_.count(sink.rules.name);
  const auto missing = pendingRejoin(settings_.node.dataDir) ? MissingCursor::Lost : MissingCursor::NewSink;
  for (std::size_t i = 0; i < ports_.size(); ++i)
    journal_->add(placed(settings_.sinks[i], plugins_[i], std::move(ports_[i]),
                         crashes_[settings_.sinks[i].rules.name], missing));
  ports_.clear();
  if (!hooks.any() && dataHooks.empty()) return;
  SinkRules rules;
  rules.ignoresPartitionChanges = !hooks.movesData || (!hooks.onPartitionChange && !hooks.onEvent);
  rules.movesData = hooks.movesData && hooks.onPartitionChange;
  rules.name = kCallbacks;
  rules.embedded = true;
  if (hooks.onClusterHealthChange) {
    rules.delivery.types = {kQuorumLost, kQuorumRegained};
    for (const std::string_view type : eventTypes()) rules.delivery.types.emplace(type);
  }
  const auto state = [this]() -> const ClusterState& { return base_.coordinator.current(); };
  auto port = std::make_unique<CallbackSink>(std::move(hooks), std::move(dataHooks), state, base_.loop,
                                             base_.log, base_.metrics);
  callbacks_ = port.get();
  journal_->add({std::move(rules), {}, std::move(port), std::make_unique<ForgottenCursor>()});
}

void Sinks::reconfigure() { roster_->update(rulesOfSinks(settings_, plugins_)); }

void Sinks::awaitHooks(const void* node) {
  if (callbacks_ != nullptr) callbacks_->awaitHooks(node);
}

// The hooks of an embedding program begin with each start, so their backlog is removed. The roster decides
// about the others, unless the configuration turns backlogs off.
void Sinks::findBacklogs() {
  auto found =
      lifetime_.guard([this](std::vector<std::string> names) { roster_->addBacklogs(std::move(names)); });
  // The worker's queue cannot be full while the node starts.
  (void)base_.diskWorker.tryRun([&loop = base_.loop, &log = base_.log, found,
                                 keeps = settings_.node.sinkBacklog != 0,
                                 all = settings_.node.dataDir / kBacklogDirectory] {
    std::vector<std::string> kept;
    std::string sink;
    try {
      if (!std::filesystem::exists(all)) return;
      for (const auto& entry : std::filesystem::directory_iterator(all)) {
        sink = entry.path().filename();
        if (keeps && sink != kCallbacks && entry.is_directory() && !std::filesystem::is_empty(entry))
          kept.push_back(sink);
        else if (std::filesystem::remove_all(entry) > 1)
          log.info("sink_backlog_removed", {{"sink", sink}});
      }
    } catch (const std::filesystem::filesystem_error& error) {
      log.warn("sink_backlog_failed", {{"sink", sink}, {"reason", error.what()}});
    }
    loop.post([tell = found, names = std::move(kept)]() mutable { tell(std::move(names)); });
  });
}

// Stores the names of the node's own sinks, so that a recovery and a change of the storage plugin keep their
// cursors.
void Sinks::listLocalSinks() {
  std::string local;
  const auto list = [&local](const SinkRules& sink) {
    if (sink.scope != SinkScope::Leader)
      for (const std::string& cursor : localCursorsOf(sink)) local += cursor + "\n";
  };
  for (const SinkSettings& sink : settings_.sinks) list(sink.rules);
  for (const RosterEntry& missing : roster_->missing().entries()) list(missing.rules);
  if (local.empty() || std::exchange(listedLocalSinks_, local) == local) return;
  stack_.store().putMeta(std::string(kLocalSinks), local, [this](const CallOutcome& outcome) {
    if (outcome.ok()) return;
    base_.log.warn("sinks_not_listed", {{"reason", outcome.text}});
    listedLocalSinks_.clear();
  });
}

// Finds the reasons for a new instance that the list of changed keys misses: changed options of a plugin
// whose keys are unknown, and a new file for a plugin that has crashed the node.
bool Sinks::needsNewInstance(const SinkSettings& sink, const ChosenPlugin& plugin) const {
  for (std::size_t i = 0; i < settings_.sinks.size(); ++i) {
    if (settings_.sinks[i].rules.name != sink.rules.name) continue;
    if (plugin.isolated && !plugin.isolated->knowsOptions())
      return !sameValues(settings_.sinks[i].section, sink.section);
    const auto record = crashes_.find(sink.rules.name);
    return record != crashes_.end() && record->second->hasCrashes() && plugin.sha256 != plugins_[i].sha256;
  }
  return false;
}

// A watched file with new content counts as a change of the key that names it.
void Sinks::noteChangedFiles(const std::string& sink, const ChosenPlugin& plugin,
                             facade::ReloadView& view) const {
  for (std::size_t i = 0; i < settings_.sinks.size(); ++i) {
    if (settings_.sinks[i].rules.name != sink || touches(view, "sink." + sink)) continue;
    for (const auto& [option, hash] : plugin.watchedFiles) {
      const auto before = plugins_[i].watchedFiles.find(option);
      if (before == plugins_[i].watchedFiles.end() || before->second == hash) continue;
      auto& key = view.taken.emplace_back();
      key.key.append("sink.").append(sink).append(".").append(option);
      key.before = plugin.options.text(option);
      key.after = plugin.options.text(option) + " (edited)";
    }
  }
}

void Sinks::noteReplacedPlugin(const std::string& sink, ChosenPlugin& plugin,
                               facade::ReloadView& view) const {
  for (std::size_t i = 0; i < settings_.sinks.size(); ++i) {
    if (settings_.sinks[i].rules.name != sink || plugins_[i].sha256 == plugin.sha256) continue;
    plugin.sha256 = plugins_[i].sha256;
    view.notes.push_back(plugin.file + " was replaced; to load it, run clusterkit sink reload " + sink);
    base_.log.warn("sink_plugin_replaced", {{"sink", sink}, {"remedy", view.notes.back()}});
  }
}

// Prepares a new instance of an unchanged sink if TLS is turned on or off, and then returns true. A sink that
// cannot be created does not keep the node from changing its TLS settings.
bool Sinks::renewAccess(const SinkSettings& sink, ChosenPlugin& plugin, Reload::Prepared& prepared) {
  const std::string& name = sink.rules.name;
  for (std::size_t i = 0; i < settings_.sinks.size(); ++i) {
    if (settings_.sinks[i].rules.name != name) continue;
    if (hasStaleAccess(plugins_[i], plugin, prepared.settings.http)) {
      try {
        // Most hooks use neither the local address nor the CA, so those are no reason to interrupt one.
        if (hasSameAddress(plugins_[i], plugin)) throw std::runtime_error("a restart may interrupt a hook");
        // A new instance would lift the hold on the event that has crashed the node.
        if (const auto record = crashes_.find(name); record != crashes_.end() && record->second->hasCrashes())
          throw std::runtime_error("the sink has crashed the node");
        if (plugins_[i].sha256 != plugin.sha256) throw std::runtime_error("its plugin file was replaced");
        prepared.sinks.push_back(probedSink(sink, plugin));
        prepared.view.notes.push_back("sink " + name + " was restarted with the node's new address or CA");
        return true;
      } catch (const std::runtime_error& error) {
        const std::string remedy = "run clusterkit sink reload " + name;
        prepared.view.notes.push_back(
            "sink " + name + " keeps the node's former address and CA: " + error.what() + "; " + remedy);
        base_.log.warn("sink_address_stale", {{"sink", name}, {"reason", error.what()}, {"remedy", remedy}});
      }
    }
    keepProvidedValues(plugins_[i], plugin);
  }
  return false;
}

// The file may have HTTP settings that the node does not use yet.
SinkSource Sinks::withRunningAccess(SinkSource source) const {
  if (!source) return source;
  return [this, read = std::move(source)](const std::string& name) {
    ChosenSink chosen = read(name);
    provideValues(chosen.plugin, chosen.settings, settings_);
    return chosen;
  };
}

void Sinks::prepare(Reload::Prepared& prepared, std::vector<ChosenPlugin>& plugins) {
  for (std::size_t i = 0; i < prepared.settings.sinks.size(); ++i) {
    SinkSettings sink = prepared.settings.sinks[i];
    provideValues(plugins[i], sink, prepared.settings);
    noteChangedFiles(sink.rules.name, plugins[i], prepared.view);
    if (!touches(prepared.view, "sink." + sink.rules.name) && !needsNewInstance(sink, plugins[i])) {
      if (!renewAccess(sink, plugins[i], prepared))
        noteReplacedPlugin(sink.rules.name, plugins[i], prepared.view);
      continue;
    }
    const bool isNew = !hasSink(settings_, sink.rules.name);
    if (isNew && sink.rules.start == SinkStart::New) sink.rules.start = SinkStart::Next;
    prepared.sinks.push_back(probedSink(sink, plugins[i]));
  }
}

void Sinks::exchange(Reload::Prepared& prepared, std::function<void(std::vector<std::string>)> done) {
  auto exchange = std::make_shared<Exchange>();
  exchange->done = std::move(done);
  const MonotonicTime deadline = base_.loop.now() + kTimeToEndSink;
  for (const SinkRules& rules : rulesOfSinks(settings_, plugins_)) {
    if (hasSink(prepared.settings, rules.name)) continue;
    ++exchange->open;
    journal_->remove(rules.name, deadline, [this, exchange, &prepared, rules] {
      roster_->remove(rules, [exchange, &prepared, name = rules.name](std::optional<std::uint64_t> waiting) {
        if (waiting) prepared.view.notes.push_back(noteOnRemoval(name, *waiting));
        exchange->end();
      });
    });
  }
  for (EventJournal::NewSink& sink : std::exchange(prepared.sinks, {})) {
    sink.by = prepared.by;
    const std::string name = sink.rules.name;
    if (!hasSink(settings_, name)) {
      try {
        const SinkRules rules = sink.rules;
        journal_->add(std::move(sink));
        roster_->add(rules);
      } catch (const PluginError& error) {
        exchange->problems.push_back("[sink." + name + "] " + error.what());
      }
      continue;
    }
    ++exchange->open;
    journal_->replace(std::move(sink), deadline, [exchange, name](const Result<SinkStatus>& result) {
      if (!result) exchange->problems.push_back("[sink." + name + "] " + result.failure().text);
      exchange->end();
    });
  }
  exchange->end();
}

// Records a sink that was reloaded on its own, so that the next full reload finds no change in it.
void Sinks::sinkTaken(ChosenSink sink) {
  const std::string& name = sink.settings.rules.name;
  std::vector<ChosenPlugin> plugins;
  for (std::size_t i = 0; i < settings_.sinks.size(); ++i)
    plugins.push_back(std::move(settings_.sinks[i].rules.name == name ? sink.plugin : plugins_[i]));
  plugins_ = std::move(plugins);
  for (ConfigSection& section : settings_.sections)
    if (section.kind == "sink" && section.instance == name) section = sink.settings.section;
  for (SinkSettings& present : settings_.sinks)
    if (present.rules.name == name) present = std::move(sink.settings);
  roster_->update(rulesOfSinks(settings_, plugins_));
}

void Sinks::stop(MonotonicTime deadline, Task done) {
  if (!journal_) return done();
  journal_->stop(deadline, std::move(done));
}

}  // namespace clusterkit
