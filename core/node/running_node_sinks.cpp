// The hook sinks of a running node: those of the configuration, and the functions of an embedding program.
#include <utility>

#include "events/callback_sink.hpp"
#include "events/local_cursor.hpp"
#include "events/replicated_cursor.hpp"
#include "node/running_node.hpp"
#include "node/sink_assembly.hpp"

namespace clusterkit {
namespace {

constexpr const char* kCallbacks = "(callbacks)";  // no section can have this name

}  // namespace

std::unique_ptr<SinkPort> RunningNode::makeSink(const SinkSettings& sink, const ChosenPlugin& plugin) try {
  const ck_config config = plugin.options.config();
  return makeSinkPort(sink, plugin.component, config, stack_.parts(),
                      [this, name = sink.rules.name](const Failure& why) {
                        if (journal_) journal_->fail(name, why.text);
                      });
} catch (const PluginError& error) {
  refuseOptions("sink." + sink.rules.name, sink.section.origin, error);
}

void RunningNode::makeSinks() {
  for (std::size_t i = 0; i < plugins_.sinks.size(); ++i)
    sinkPorts_.push_back(makeSink(settings_.sinks[i], plugins_.sinks[i]));
}

EventJournal::NewSink RunningNode::placed(const SinkSettings& sink, std::unique_ptr<SinkPort> port) {
  std::unique_ptr<CursorStore> cursors;
  if (sink.rules.scope == SinkScope::Leader)
    cursors = std::make_unique<ReplicatedCursor>(loop_, coordinator_, sink.rules.name);
  else
    cursors = std::make_unique<LocalCursor>(stack_.store(), sink.rules.name);
  return {sink.rules, sink.plugin, std::move(port), std::move(cursors)};
}

// Made beside the node's loop, and it says that it would work.
EventJournal::NewSink RunningNode::probedSink(const SinkSettings& sink, const ChosenPlugin& plugin) {
  auto port = makeSink(sink, plugin);
  port->probe();
  return placed(sink, std::move(port));
}

void RunningNode::startSinks() {
  journal_ = std::make_unique<EventJournal>(EventJournal::Parts{loop_, workers_, log_, metrics_, coordinator_,
                                                                eventLines_, deadLetters_,
                                                                NodeRun{self_.member, self_.boot}});
  sinkReload_ = std::make_unique<SinkReload>(
      loop_, workers_, *journal_, reloadTurns_, extras_.source.readSink,
      [this](const SinkSettings& sink, const ChosenPlugin& plugin) { return probedSink(sink, plugin); },
      [this](ChosenSink sink) { sinkTaken(std::move(sink)); });
  Reload::Steps steps;
  if (extras_.source.read)
    steps = {[this] { return prepareReload(); },
             [this](Reload::Prepared& prepared, http::Callback<http::ReloadView> done) {
               takeReload(prepared, std::move(done));
             }};
  reload_ = std::make_unique<Reload>(loop_, workers_, log_, reloadTurns_, std::move(steps));
  journalControl_ = std::make_unique<JournalControl>(loop_, *journal_, *sinkReload_);
  for (std::size_t i = 0; i < sinkPorts_.size(); ++i)
    journal_->add(placed(settings_.sinks[i], std::move(sinkPorts_[i])));
  listLocalSinks();
  sinkPorts_.clear();
  if (!extras_.hooks.any() && extras_.dataHooks.empty()) return;
  SinkRules rules;
  rules.name = kCallbacks;
  journal_->add({std::move(rules), "",
                 std::make_unique<CallbackSink>(std::move(extras_.hooks), std::move(extras_.dataHooks), loop_,
                                                log_, metrics_),
                 std::make_unique<ForgottenCursor>()});
}

// For `clusterkit recover`, which keeps their cursors.
void RunningNode::listLocalSinks() {
  std::string local;
  for (const SinkSettings& sink : settings_.sinks)
    if (sink.rules.scope != SinkScope::Leader) local += sink.rules.name + "\n";
  if (local.empty()) return;
  stack_.store().putMeta(std::string(kLocalSinks), local, [this](const CallOutcome& outcome) {
    if (!outcome.ok()) log_.warn("sinks_not_listed", {{"reason", outcome.text}});
  });
}

}  // namespace clusterkit
