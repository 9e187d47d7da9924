// Tests the options of a consensus plugin that a cluster is to change to, for --check-config.
#pragma once

#include <string>

#include "base/call_outcome.hpp"
#include "config/chosen_plugins.hpp"

namespace clusterkit {

// Returns the error message for a configured plugin that cannot begin a log, in a data directory of `former`.
std::string cannotTakeOver(const Settings& settings, const std::string& former);

// Runs the plugin's probe or a trial, which contacts its engine and leaves nothing there. It blocks for up to
// 30 s. `cluster` is 0 if it is unknown. Throws PluginError if the plugin cannot be created.
CallOutcome checkNextConsensus(const ChosenPlugins& plugins, ClusterId cluster);

}  // namespace clusterkit
