// One round of GET /v1/check: what this node and all others tell. It blocks for about a second at most.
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
  diagnosis::ClusterAnswer cluster;
  std::optional<diagnosis::GroupsReport> groups;
};

// `own`: the routes of the node `self`. `peers` null: the other nodes count as silent. Throws what `own` throws.
CheckRound makeCheckRound(diagnosis::Source& own, const NodeId& self, const PeerClient* peers,
                          const std::shared_ptr<const AbortSwitch>& abort);

}  // namespace clusterkit::http
