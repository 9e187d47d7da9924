// The last step of a trial start, which shows that a node could start without other nodes noticing.
#pragma once

#include "swap/swap_parts.hpp"

namespace clusterkit {

// Starts the consensus and stops it in the same turn of the node loop, so that it has no time to vote or to
// send. Then calls `done`. The transport must be running. Throws PluginError if the plugin refuses to start.
inline void rehearseConsensus(const SwapParts& parts, ClusterBoot boot, CallHandler done) {
  boot.rehearsal = true;
  parts.coordinator.attach(parts.stack, boot.local.member, boot.boot);
  parts.stack.startConsensus(boot);
  parts.stack.stopConsensus(std::move(done));
}

}  // namespace clusterkit
