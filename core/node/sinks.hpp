// The hook sinks of a running node.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "clusterkit/hooks.hpp"
#include "events/event_journal.hpp"
#include "events/letter_files.hpp"
#include "events/local_cursor.hpp"
#include "events/sink_roster.hpp"
#include "node/reload/reload.hpp"
#include "node/reload/sink_control.hpp"
#include "node/sink_assembly.hpp"
#include "node/startup.hpp"

namespace clusterkit {

class CallbackSink;

// Sinks owns the configured sinks, the callbacks of an embedding program, their event journal and their dead
// letters. Use it on the node loop unless a function says otherwise.
class Sinks {
 public:
  // Creates the configured sink instances, on the thread that creates the node. Throws ConfigError for
  // invalid options, and PluginError for other failures. All references must outlive the object. When a
  // single sink is reloaded, its entries in `settings` and `plugins` are updated.
  Sinks(NodeBase& base, PluginStack& stack, Settings& settings, std::vector<ChosenPlugin>& plugins,
        SinkUse use);

  // Starts delivery to all sinks. Throws PluginError if a sink cannot start.
  void start(NodeRun run, ReloadTurns& turns, SinkSource source, Hooks hooks, std::vector<DataHook> dataHooks,
             std::function<void()> onHookProgress);
  // Returns the API for sinks, which any thread may use. Call it after start().
  facade::SinkApi& api() { return *control_; }
  // Returns the progress of the sinks that a rebalance waits for. Call it after start().
  std::vector<SinkProgress> progress() const { return journal_->progress(); }
  std::vector<HookRun> hookRuns() const { return journal_->hookRuns(); }

  // Creates and probes the sinks that a reload adds or changes, and appends them to `prepared.sinks`. Call it
  // on a worker thread while holding the reload turn. Throws ConfigError or PluginError. An entry of
  // `plugins` whose sink keeps running gets the hash of the file that is loaded.
  void prepare(Reload::Prepared& prepared, std::vector<ChosenPlugin>& plugins);
  // Removes, adds and replaces sinks as `prepared` says. `done` gets one message for each sink that failed to
  // start.
  void exchange(Reload::Prepared& prepared, std::function<void(std::vector<std::string>)> done);
  // Applies the current settings after a reload.
  void reconfigure();
  // Stops all sinks, waiting for them until `deadline` at most, and then calls `done`.
  void stop(MonotonicTime deadline, Task done);
  // See CallbackSink::awaitHooks(). Call it after the loop has ended.
  void awaitHooks(const void* node);

 private:
  std::unique_ptr<SinkPort> makeSink(const SinkSettings& sink, const ChosenPlugin& plugin, SinkUse use);
  std::shared_ptr<CrashRecord> crashRecordOf(const SinkSettings& sink, const ChosenPlugin& plugin) const;
  bool recallCrashes(const SinkSettings& sink, const ChosenPlugin& plugin);
  bool needsNewInstance(const SinkSettings& sink, const ChosenPlugin& plugin) const;
  EventJournal::NewSink placed(const SinkSettings& sink, const ChosenPlugin& plugin,
                               std::unique_ptr<SinkPort> port, std::shared_ptr<CrashRecord> crashes,
                               MissingCursor missing);
  EventJournal::NewSink probedSink(const SinkSettings& sink, const ChosenPlugin& plugin);
  void sinkTaken(ChosenSink sink);
  void listLocalSinks();
  void findBacklogs();
  void noteChangedFiles(const std::string& sink, const ChosenPlugin& plugin, facade::ReloadView& view) const;
  bool renewAccess(const SinkSettings& sink, ChosenPlugin& plugin, Reload::Prepared& prepared);
  SinkSource withRunningAccess(SinkSource source) const;
  void noteReplacedPlugin(const std::string& sink, ChosenPlugin& plugin, facade::ReloadView& view) const;

  NodeBase& base_;
  PluginStack& stack_;
  Settings& settings_;
  // plugins_[i] is the plugin of settings_.sinks[i].
  std::vector<ChosenPlugin>& plugins_;
  LetterFiles deadLetters_;
  // The instances wait here until start() hands them to the journal.
  std::vector<std::unique_ptr<SinkPort>> ports_;
  // These are the crash records that the node found at its start, by sink name.
  std::map<std::string, std::shared_ptr<CrashRecord>> crashes_;
  std::unique_ptr<SinkRoster> roster_;
  std::unique_ptr<EventJournal> journal_;
  CallbackSink* callbacks_ = nullptr;  // The journal owns it.
  std::unique_ptr<SinkReload> reload_;
  std::unique_ptr<JournalControl> control_;
  std::string listedLocalSinks_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
