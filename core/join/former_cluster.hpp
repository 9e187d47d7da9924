// Finds out whether a node without data and without seeds is a member of a running cluster (cluster.rejoin).
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "join/peer_client.hpp"

namespace clusterkit {

enum class FormerCluster : std::uint8_t {
  None,     // No node that responds lists this one, so it may bootstrap.
  Unknown,  // A node has timed out, has refused, or is still loading its state, and must be asked again.
  Found
};

// Asks each of `addresses` whether its cluster has the node `id` at the address of `self`. A cluster that
// trusts this node as a peer, but does not show its members, counts as found. The call blocks for a few
// seconds per address at most, and its result means nothing once `abort` is triggered.
FormerCluster findFormerCluster(const PeerClient& peers, const std::vector<std::string>& addresses,
                                const NodeId& id, const Asker& self,
                                const std::shared_ptr<const http::AbortSwitch>& abort);

}  // namespace clusterkit
