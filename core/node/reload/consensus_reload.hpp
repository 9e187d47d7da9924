// Passes reloaded options to the consensus plugin (clusterkit/reload.h). Use it on the node loop.
#pragma once

#include <string>

#include "host/ports/consensus_port.hpp"
#include "node/reload/reload.hpp"

namespace clusterkit {

// Finds the fresh options of the node's consensus plugins, of which there are two during a change. Options
// that need a restart keep their running values. This function may run on a worker.
void prepareConsensusReload(const ChosenPlugins& running, const Settings& fresh, Reload::Prepared& prepared);

// Asks the plugins about their changed options, and lists those as taken. Returns a refusal, or an empty
// string.
std::string checkConsensusReload(ConsensusPort& port, const ChosenPlugins& running,
                                 Reload::Prepared& prepared);

// Applies options that have passed the check, also to `running`. Appends the plugins' refusals to `problems`.
void applyConsensusReload(ConsensusPort& port, ChosenPlugins& running, Reload::Prepared& prepared,
                          std::vector<std::string>& problems);

}  // namespace clusterkit
