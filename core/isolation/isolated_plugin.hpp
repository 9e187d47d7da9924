// The plugin of a sink with isolation = process, as the node knows it without running any of its code.
#pragma once

#include <clusterkit/plugin.h>

#include <vector>

#include "host/loader/plugin_catalog.hpp"
#include "isolation/messages.hpp"
#include "isolation/sink_launch.hpp"
#include "options/options.hpp"

namespace clusterkit {

// IsolatedPlugin combines the plugin's ELF notes with the table of options that a short run of its process
// has reported. It is immutable after construction, so any thread may use it.
class IsolatedPlugin {
 public:
  // Runs the process once to ask for the options, and blocks for up to 5 s. Throws PluginRefused if the file
  // cannot be loaded. A process that dies or hangs is not an error; knowsOptions() is then false.
  IsolatedPlugin(const ResolvedPlugin& found, ConfigSection section, OptionRules rules, SinkLaunch launch);
  IsolatedPlugin(const IsolatedPlugin&) = delete;
  IsolatedPlugin& operator=(const IsolatedPlugin&) = delete;

  // Returns a component that describes the plugin, but has no functions to call.
  const ck_component& standIn() const { return standIn_; }
  bool knowsOptions() const { return knowsOptions_; }
  // Validates the sink's section, and throws ConfigError if it is wrong. The result is valid as long as this
  // object. If the plugin's options are unknown, unknown keys are ignored here and left to the process.
  CheckedOptions checkOptions() const;
  // Returns how long a delivery may continue past its deadline. This is the plugin's option `kill_after`, or
  // zero if it has none.
  Duration grace() const;

  const SinkLaunch& launch() const { return launch_; }
  isolation::Load loadRequest() const { return {isolation::kProtocol, note_.kind, note_.id}; }
  isolation::Create createRequest() const;

 private:
  void askForOptions();

  const ComponentNote note_;
  const ConfigSection section_;
  const OptionRules rules_;
  const SinkLaunch launch_;
  bool knowsOptions_ = false;
  std::vector<isolation::Reply::Option> receivedOptions_;
  std::vector<ck_option> rows_;  // The rows point into receivedOptions_.
  ck_component standIn_{};
};

}  // namespace clusterkit
