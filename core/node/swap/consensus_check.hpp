// Tests the options of a consensus plugin that a cluster is to change to, for --check-config.
#pragma once

#include "base/call_outcome.hpp"
#include "config/chosen_plugins.hpp"

namespace clusterkit {

// Runs the plugin's probe or a trial, which contacts its engine and leaves nothing there. It blocks for up to
// 30 s. `cluster` is 0 if it is unknown. Throws PluginError if the plugin cannot be created.
CallOutcome checkNextConsensus(const ChosenPlugins& plugins, ClusterId cluster);

}  // namespace clusterkit
