// The plugin of a sink with isolation = process, as the node knows it without running any of its code: by its notes, and
// by the table of options that a short run of its process has told. Constant, so for any thread.
#pragma once

#include <clusterkit/plugin.h>

#include <vector>

#include "host/loader/plugin_catalog.hpp"
#include "isolation/messages.hpp"
#include "isolation/sink_launch.hpp"
#include "options/options.hpp"

namespace clusterkit {

class IsolatedPlugin {
 public:
  // Blocks for up to 5 s. Throws PluginRefused for a file that cannot be loaded. A process that dies or hangs is no
  // error: then the options are not known.
  IsolatedPlugin(const ResolvedPlugin& found, ConfigSection section, OptionRules rules, SinkLaunch launch);
  IsolatedPlugin(const IsolatedPlugin&) = delete;
  IsolatedPlugin& operator=(const IsolatedPlugin&) = delete;

  const ck_component& standIn() const { return standIn_; }  // without functions
  bool knowsOptions() const { return knowsOptions_; }
  // Valid as long as this object. Throws ConfigError. Options that are not known are left to the process.
  CheckedOptions checkOptions() const;
  // How long the plugin says that it may go on behind a deadline: its option kill_after, if it has one.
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
  std::vector<isolation::Reply::Option> told_;
  std::vector<ck_option> rows_;  // point into told_
  ck_component standIn_{};
};

}  // namespace clusterkit
