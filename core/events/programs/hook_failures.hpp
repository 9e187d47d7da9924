// Remembers the partitions for which a hook of this node has failed without being retried by its sink.
#pragma once

#include <set>
#include <string>

#include "base/hook_reports.hpp"
#include "cluster/model/state.hpp"
#include "events/programs/hook_run.hpp"

namespace clusterkit {

// Returns the first kMaxNamedFailures of them, and their number.
FailedPartitions namedFailures(const FailedCalls& failed);

// A partition stays failed until its hook succeeds. A hook also gets the orders for other nodes, and returns
// from them at once. So only a successful copy makes up for a failed one, as long as the node is an owner or
// about to be one. The Go client has the same rule. This class is pure, and not thread-safe.
class HookFailures {
 public:
  explicit HookFailures(NodeId self) : self_(std::move(self)) {}

  void onFailure(const PartitionChange& change, std::string error);
  void onSuccess(const PartitionChange& change, const ClusterState& state);
  // Forgets the failed copies that the node no longer needs. It is cheap unless the owners have changed.
  void onState(const ClusterState& state);
  const FailedCalls& all() const { return failed_; }
  FailedPartitions list() const { return namedFailures(failed_); }

 private:
  bool needs(const ClusterState& state, PartitionId partition) const;

  NodeId self_;
  FailedCalls failed_;
  std::set<PartitionId> ownCopies_;
  LogIndex topologyIndex_;
};

}  // namespace clusterkit
