// Since when each node has been fit to be a primary without a break: active in one life, with nothing that fails, and with
// all its copies whole. Pure; the leader's own memory, so a new leader counts anew.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>

#include "cluster/model/state.hpp"
#include "clusterkit/types.hpp"
#include "placement/placement_strategy.hpp"

namespace clusterkit {

class SteadyNodes {
 public:
  // Every new state, with the nodes as placement sees them.
  void observe(const ClusterState& state, std::span<const PlacementNode> nodes, MonotonicTime now);
  // None: it is not fit now.
  std::optional<MonotonicTime> since(MemberId member) const;

 private:
  struct Spell {
    std::uint64_t incarnation = 0;
    MonotonicTime since;
  };
  std::map<MemberId, Spell> spells_;
  std::shared_ptr<const PartitionMap> map_;  // as last seen
};

}  // namespace clusterkit
