// Derives from the replicated state what the followed service on one node has to copy, open or drop. The
// functions are pure, and any thread may call them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "cluster/model/state.hpp"

namespace clusterkit {

enum class CallAction : std::uint8_t { Copy, Drop, Open };

// DueCall is the work that one partition needs on this node.
struct DueCall {
  CallAction action = CallAction::Copy;
  LogIndex order;           // This entry ordered the copy, or released the partition. It is 0 for an open.
  Owners sources = {};      // A copy reads each of these in a call of its own.
  bool isRecovery = false;  // The copy is a merge for a partition without an in-sync owner.
  Epoch epoch = {};         // An open is due once in each epoch of the partition. It is 0 for other calls.

  friend bool operator==(const DueCall&, const DueCall&) = default;
};

// Returns why the cluster's settings or this node's service rule out all calls, with the remedy. Returns an
// empty string if they do not.
std::string whyNoCalls(const ClusterState& state, const NodeRecord& self);

// Releases up to the index `droppedUpTo` need no call. Nor do those from before the store's start, because
// the cluster did not know then which data the service had.
std::optional<DueCall> dueCall(const ClusterState& state, const NodeRecord& self, PartitionId partition,
                               LogIndex droppedUpTo);

// Returns whether the node's server may have data of the partition that no in-sync owner has, so that a copy
// must not replace it.
bool mayHaveUnmergedData(const ClusterState& state, MemberId self, PartitionId partition);

// Returns whether other nodes allow the call now: the sources of a copy are readable, or a primary serves the
// partition that is to be dropped.
bool mayCall(const ClusterState& state, PartitionId partition, const DueCall& call);

}  // namespace clusterkit
