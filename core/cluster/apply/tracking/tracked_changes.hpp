// Applies the steps of cluster/model/tracked_copies.hpp to the state, for all partitions that a command
// touches.
#pragma once

#include <map>
#include <optional>
#include <utility>

#include "cluster/apply/apply_step.hpp"
#include "cluster/model/tracked_copies.hpp"

namespace clusterkit {

// TrackedChanges collects what one command does. commit() then advances each partition, and derives the
// owners, the moves that end, and the events. `step` must outlive this object.
class TrackedChanges {
 public:
  explicit TrackedChanges(ApplyStep& step) : step_(step) {}

  // Returns a partition's working copy, and marks the partition as touched. It must have an owner.
  TrackedCopies& of(PartitionId partition);
  // Supplies the node id that events use for a member that has been removed.
  void name(MemberId member, NodeId id) { gone_ = {member, std::move(id)}; }
  // Writes all changes to the state. Without this call nothing changes. followDataHooks() completes a
  // rebalance of which nothing is left.
  void commit();

 private:
  struct Before {
    Owners listed;
    Owners inSync;
  };

  MemberId choosePrimary(const Owners& candidates);
  void save(PartitionId partition, const TrackedCopies& copies);
  void saveMove(PartitionId partition, const TrackedCopies& copies);
  ChangeReason reasonFor(const TrackedCopies& copies, const Before& before) const;
  void emitEvents(PartitionId partition, const TrackedCopies& copies, const Before& before,
                  ChangeReason reason);
  NodeId idOf(MemberId member) const;

  ApplyStep& step_;
  std::map<PartitionId, TrackedCopies> changes_;
  std::pair<MemberId, NodeId> gone_;
  std::optional<std::map<MemberId, std::uint64_t>> primaries_;  // They are counted at the first failover.
};

}  // namespace clusterkit
