// Remembers the partitions for which the hook of an embedding program has thrown.
#pragma once

#include <map>

#include "base/hook_reports.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

// A partition stays failed until its hook succeeds. A hook also gets the orders for other nodes, and returns
// from them at once. So only a successful copy makes up for a failed one, as long as the node is an owner.
// The Go client has the same rule. This class is pure, and not thread-safe.
class HookFailures {
 public:
  explicit HookFailures(NodeId self) : self_(std::move(self)) {}

  void onThrow(const PartitionChange& change);
  void onSuccess(const PartitionChange& change, const ClusterState& state);
  FailedPartitions list() const;

 private:
  enum class Call : std::uint8_t { Other, OwnCopy };

  NodeId self_;
  std::map<PartitionId, Call> failed_;
};

}  // namespace clusterkit
