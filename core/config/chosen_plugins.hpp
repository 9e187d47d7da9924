// The plugins that a configuration names, each with its checked options.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "config/settings.hpp"
#include "datadir/folder_record.hpp"
#include "datadir/prepared_folder.hpp"
#include "options/options.hpp"

namespace clusterkit {

class IsolatedPlugin;
struct TrialProgram;

// ChosenPlugin is a loaded component with its checked options. The plugin's library must outlive it.
struct ChosenPlugin {
  const ck_component& component;
  CheckedOptions options;
  std::string file;
  std::string version;
  // This is the hash of the plugin's file. It is set only for a sink.
  std::string sha256 = {};
  // This is set only for a sink with isolation = process. `component` is then a stand-in for the plugin.
  std::shared_ptr<const IsolatedPlugin> isolated = {};
  // For each option of a sink with CK_OPTION_WATCHED_FILE, this has the hash of the file.
  std::map<std::string, std::string> watchedFiles = {};
};

struct ChosenSink {
  SinkSettings settings;
  ChosenPlugin plugin;
};

struct ChosenPlugins {
  ChosenPlugin store;
  ChosenPlugin transport;
  ChosenPlugin consensus;
  // sinks[i] is the plugin of Settings::sinks[i].
  std::vector<ChosenPlugin> sinks;
  // The node keeps the prepared data directory once all instances are created. Null means that no node will
  // be started.
  std::unique_ptr<PreparedFolder> folder = {};
  // The node last ran with these plugins, and needs them until the cluster has changed to the configured
  // ones.
  std::optional<ChosenPlugin> formerTransport = {}, formerConsensus = {};
  // This is set together with formerConsensus. It runs the trials of `consensus`, if that needs any.
  std::shared_ptr<const TrialProgram> trialProgram = {};
  // The data directory records these options once the configured plugins run.
  RecordedOptions transportRecord = {}, consensusRecord = {};
  RecordedOptions formerConsensusRecord = {};
  // If `transport` was moved to a second port, these are its options with the configured port.
  std::optional<CheckedOptions> ownPortOptions = {};
  RecordedOptions ownPortRecord = {};
};

}  // namespace clusterkit
