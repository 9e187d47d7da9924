#include "node/sinks.hpp"

#include <algorithm>
#include <utility>

#include "events/callback_sink.hpp"
#include "events/local_cursor.hpp"
#include "events/replicated_cursor.hpp"
#include "node/sink_assembly.hpp"

namespace clusterkit {
namespace {

constexpr const char* kCallbacks = "(callbacks)";  // no section can have this name

bool touches(const facade::ReloadView& view, const std::string& section) {
  return std::any_of(view.taken.begin(), view.taken.end(),
                     [&](const facade::ReloadView::Key& key) { return key.key.starts_with(section + "."); });
}

bool hasSink(const Settings& settings, const std::string& name) {
  return std::any_of(settings.sinks.begin(), settings.sinks.end(),
                     [&](const SinkSettings& sink) { return sink.rules.name == name; });
}

// Waits for several sinks that end or begin side by side.
struct Exchange {
  std::size_t open = 1;  // the one who begins them
  std::vector<std::string> problems;
  std::function<void(std::vector<std::string>)> done;

  void end() {
    if (--open == 0) done(std::move(problems));
  }
};

}  // namespace

Sinks::Sinks(NodeBase& base, PluginStack& stack, Settings& settings, std::vector<ChosenPlugin>& plugins)
    : base_(base),
      stack_(stack),
      settings_(settings),
      plugins_(plugins),
      deadLetters_(base.loop, base.workers, settings.node.dataDir / "dead-letters") {
  for (std::size_t i = 0; i < plugins_.size(); ++i)
    ports_.push_back(makeSink(settings_.sinks[i], plugins_[i]));
}

std::unique_ptr<SinkPort> Sinks::makeSink(const SinkSettings& sink, const ChosenPlugin& plugin) try {
  const ck_config config = plugin.options.config();
  return makeSinkPort(sink, plugin.component, config, stack_.parts(),
                      [this, name = sink.rules.name](const Failure& why) {
                        if (journal_) journal_->fail(name, why.text);
                      });
} catch (const PluginError& error) {
  refuseOptions("sink." + sink.rules.name, sink.section.origin, error);
}

EventJournal::NewSink Sinks::placed(const SinkSettings& sink, std::unique_ptr<SinkPort> port) {
  std::unique_ptr<CursorStore> cursors;
  if (sink.rules.scope == SinkScope::Leader)
    cursors = std::make_unique<ReplicatedCursor>(base_.loop, base_.coordinator, sink.rules.name);
  else
    cursors = std::make_unique<LocalCursor>(stack_.store(), sink.rules.name);
  return {sink.rules, sink.plugin, std::move(port), std::move(cursors)};
}

// Made beside the node's loop, and it says that it would work.
EventJournal::NewSink Sinks::probedSink(const SinkSettings& sink, const ChosenPlugin& plugin) {
  auto port = makeSink(sink, plugin);
  port->probe();
  return placed(sink, std::move(port));
}

void Sinks::start(NodeRun run, ReloadTurns& turns, SinkSource source, Hooks hooks,
                  std::vector<DataHook> dataHooks) {
  journal_ = std::make_unique<EventJournal>(EventJournal::Parts{base_.loop, base_.workers, base_.log,
                                                                base_.metrics, base_.coordinator,
                                                                base_.eventLines, deadLetters_, run});
  reload_ = std::make_unique<SinkReload>(
      base_.loop, base_.workers, *journal_, turns, std::move(source),
      [this](const SinkSettings& sink, const ChosenPlugin& plugin) { return probedSink(sink, plugin); },
      [this](ChosenSink sink) { sinkTaken(std::move(sink)); });
  control_ = std::make_unique<JournalControl>(base_.loop, *journal_, *reload_);
  for (std::size_t i = 0; i < ports_.size(); ++i)
    journal_->add(placed(settings_.sinks[i], std::move(ports_[i])));
  listLocalSinks();
  ports_.clear();
  if (!hooks.any() && dataHooks.empty()) return;
  SinkRules rules;
  rules.name = kCallbacks;
  journal_->add({std::move(rules), "",
                 std::make_unique<CallbackSink>(std::move(hooks), std::move(dataHooks), base_.loop, base_.log,
                                                base_.metrics),
                 std::make_unique<ForgottenCursor>()});
}

// For `clusterkit recover`, which keeps their cursors.
void Sinks::listLocalSinks() {
  std::string local;
  for (const SinkSettings& sink : settings_.sinks)
    if (sink.rules.scope != SinkScope::Leader) local += sink.rules.name + "\n";
  if (local.empty()) return;
  stack_.store().putMeta(std::string(kLocalSinks), local, [this](const CallOutcome& outcome) {
    if (!outcome.ok()) base_.log.warn("sinks_not_listed", {{"reason", outcome.text}});
  });
}

void Sinks::prepare(Reload::Prepared& prepared, const std::vector<ChosenPlugin>& plugins) {
  for (std::size_t i = 0; i < prepared.settings.sinks.size(); ++i) {
    SinkSettings sink = prepared.settings.sinks[i];
    if (!touches(prepared.view, "sink." + sink.rules.name)) continue;
    const bool isNew = !hasSink(settings_, sink.rules.name);
    if (isNew && sink.rules.start == SinkStart::New) sink.rules.start = SinkStart::Next;
    prepared.sinks.push_back(probedSink(sink, plugins[i]));
  }
}

void Sinks::exchange(Reload::Prepared& prepared, std::function<void(std::vector<std::string>)> done) {
  auto exchange = std::make_shared<Exchange>();
  exchange->done = std::move(done);
  const MonotonicTime deadline = base_.loop.now() + kTimeToEndSink;
  for (const SinkSettings& sink : settings_.sinks) {
    if (hasSink(prepared.settings, sink.rules.name)) continue;
    ++exchange->open;
    journal_->remove(sink.rules.name, deadline, [exchange] { exchange->end(); });
  }
  for (EventJournal::NewSink& sink : std::exchange(prepared.sinks, {})) {
    sink.by = prepared.by;
    const std::string name = sink.rules.name;
    if (!hasSink(settings_, name)) {
      try {
        journal_->add(std::move(sink));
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

// A sink that was reloaded alone: the next reload finds nothing new in it.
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
}

void Sinks::stop(MonotonicTime deadline, Task done) {
  if (!journal_) return done();
  journal_->stop(deadline, std::move(done));
}

}  // namespace clusterkit
