// Passes reloaded options to the consensus plugin (clusterkit/reload.h). Use it on the node loop.
#pragma once

#include <string>

#include "host/ports/consensus_port.hpp"
#include "node/reload/reload.hpp"

namespace clusterkit {

// Moves the options out of `fresh`, but keeps the running values of those that need a restart. Both must have
// the same plugin. This function may run on a worker.
void prepareConsensusReload(const ChosenPlugins& running, Configuration& fresh, Reload::Prepared& prepared);

// Asks the plugin about `prepared.consensus`. Returns its refusal, or an empty string. If no option has
// changed or the plugin cannot reload, it resets `prepared.consensus`; otherwise it lists the keys as taken.
std::string checkConsensusReload(ConsensusPort& port, const ChosenPlugin& chosen, Reload::Prepared& prepared);

// Applies options that have passed the check, also to `chosen`. Returns the plugin's refusal, or an empty
// string.
std::string applyConsensusReload(ConsensusPort& port, ChosenPlugin& chosen, const CheckedOptions& options);

}  // namespace clusterkit
