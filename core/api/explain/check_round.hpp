// One round of GET /v1/check, which collects the status of this node and of all others.
#pragma once

#include <memory>
#include <optional>

#include "clusterkit/types.hpp"
#include "diagnosis/diagnosis.hpp"
#include "diagnosis/group_check.hpp"
#include "join/peer_client.hpp"

namespace clusterkit::http {

struct CheckRound {
  MonotonicTime begunAt;
  diagnosis::ClusterResponse cluster;
  std::optional<diagnosis::GroupsReport> groups;
};

// Queries all nodes, and blocks for about a second at most. `own` is the API of node `self`. If `peers` is
// null, the other nodes are reported as not responding. Throws what `own` throws.
CheckRound makeCheckRound(diagnosis::Source& own, const NodeId& self, const PeerClient* peers,
                          const std::shared_ptr<const AbortSwitch>& abort);

}  // namespace clusterkit::http
