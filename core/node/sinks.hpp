// The hook sinks of a running node: those of the configuration, and the functions of an embedding program. [loop] unless tagged.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "clusterkit/hooks.hpp"
#include "events/event_journal.hpp"
#include "events/letter_files.hpp"
#include "node/reload/reload.hpp"
#include "node/reload/sink_control.hpp"
#include "node/sink_assembly.hpp"
#include "node/startup.hpp"

namespace clusterkit {

class Sinks {
 public:
  // Creates the instances of the configuration. Throws ConfigError, PluginError. All outlive it; a sink that is reloaded alone is
  // noted in `settings` and `plugins`. [ctl]
  Sinks(NodeBase& base, PluginStack& stack, Settings& settings, std::vector<ChosenPlugin>& plugins,
        SinkUse use);

  // Throws PluginError.
  void start(NodeRun run, ReloadTurns& turns, SinkSource source, Hooks hooks,
             std::vector<DataHook> dataHooks);
  facade::SinkApi& api() { return *control_; }  // after start() [any]

  // Makes the sinks that a reload adds or changes. On a worker's thread, by whoever has the turn.
  void prepare(Reload::Prepared& prepared, const std::vector<ChosenPlugin>& plugins);
  // Puts them in place of the present ones. `done` gets a line for each that did not start.
  void exchange(Reload::Prepared& prepared, std::function<void(std::vector<std::string>)> done);
  void reconfigure() { listLocalSinks(); }  // the settings have changed
  void stop(MonotonicTime deadline, Task done);

 private:
  std::unique_ptr<SinkPort> makeSink(const SinkSettings& sink, const ChosenPlugin& plugin, SinkUse use);
  std::shared_ptr<CrashRecord> crashRecordOf(const SinkSettings& sink, const ChosenPlugin& plugin) const;
  bool recallCrashes(const SinkSettings& sink, const ChosenPlugin& plugin);
  bool needsNewInstance(const SinkSettings& sink, const ChosenPlugin& plugin) const;
  EventJournal::NewSink placed(const SinkSettings& sink, const ChosenPlugin& plugin,
                               std::unique_ptr<SinkPort> port, std::shared_ptr<CrashRecord> crashes);
  EventJournal::NewSink probedSink(const SinkSettings& sink, const ChosenPlugin& plugin);
  void sinkTaken(ChosenSink sink);
  void listLocalSinks();

  NodeBase& base_;
  PluginStack& stack_;
  Settings& settings_;
  std::vector<ChosenPlugin>& plugins_;  // one for each of settings_.sinks
  LetterFiles deadLetters_;
  std::vector<std::unique_ptr<SinkPort>> ports_;  // until start()
  std::map<std::string, std::shared_ptr<CrashRecord>>
      crashes_;  // by sink, as the node has found them at its start
  std::unique_ptr<EventJournal> journal_;
  std::unique_ptr<SinkReload> reload_;
  std::unique_ptr<JournalControl> control_;
};

}  // namespace clusterkit
