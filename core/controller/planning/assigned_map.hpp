// The partition map as placement sees it while the cluster tracks copies.
#pragma once

#include <memory>

#include "cluster/model/state.hpp"

namespace clusterkit {

// AssignedMap has the assignedOwners() of every partition. A plan that starts from it ignores the extra
// owners of running moves, and the owners that are not listed while they catch up. It is pure, and not
// thread-safe.
class AssignedMap {
 public:
  // Returns the map for this state, at a cost that follows the changes since the last call. Without tracking,
  // that is the state's own map. With it, the same object is returned until an assignment changes, so a plan
  // stays valid while copies advance. Its epochs then mean nothing.
  const std::shared_ptr<const PartitionMap>& update(const ClusterState& state);

 private:
  std::shared_ptr<const PartitionMap> assigned_, listed_;
  PersistentMap<CopiesRecord> copies_;
  PersistentMap<Handoff> handoffs_;
};

}  // namespace clusterkit
