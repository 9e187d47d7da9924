// What a state becomes when a new life of the cluster begins with it: a copy (GET /v1/snapshot) whose cluster is
// gone, or what a survivor has when the majority is lost (`clusterkit recover`). The cluster had gone on, and
// clients still hold what it told them: versions of values, epochs, numbers of events. All of these count on
// behind the highest that it can have given out, so that none comes twice. The history ends: who follows the
// events is told of the gap. Pure.
#pragma once

#include <optional>
#include <stdexcept>

#include "base/term.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

// There is no such life; the text says why.
class NotRestorable : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

struct LifeOptions {
  std::optional<Duration> lockWait = {};  // none: as long as a holder may run, by what the state knows
  // The state stays at its feature level, for older nodes, but rises at least to kOldestLiveLevel.
  bool keepsLevel = false;
  bool keepsNodes = false;  // all nodes stay, with their partitions and services
};

struct NewLife {
  ClusterId cluster;  // of a later generation than the state's
  MemberId survivor;  // the node that begins it; the only one in it, unless the nodes are kept
  LogIndex after;     // the highest index that is known to have been used
  Term above;         // and the highest term
  WallTime now;
  LifeOptions options = {};
};

// Throws NotRestorable: the state is of no cluster, or the survivor is no member of it.
ClusterState restoredState(ClusterState state, const NewLife& life);

// Returns the state under the ID of another cluster, and without the addresses of its nodes. A cluster that
// is restored from it neither supersedes nor contacts the original. `random` is any 64 random bits.
ClusterState asUnrelatedCluster(ClusterState state, std::uint64_t random);

}  // namespace clusterkit
