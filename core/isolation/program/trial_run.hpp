// Runs one step of a trial of a consensus plugin. node/swap/README.md describes the steps.
#pragma once

#include "host/ports/plugin_stack.hpp"
#include "isolation/messages.hpp"

namespace clusterkit::isolation {

// Creates, starts, stops and destroys one instance of `consensus`, with a loop on a thread of its own. Blocks
// for up to 15 s plus the plugin's failover time. Throws PluginError if the instance cannot be created.
TrialResult runTrial(PluginChoice consensus, const Trial& order);

}  // namespace clusterkit::isolation
