// How the moves of a plan run and end. Internal to apply.
//
// Precondition of all that change the state: a rebalance is under way.
#pragma once

#include <algorithm>
#include <span>
#include <vector>

#include "cluster/apply/apply_step.hpp"

namespace clusterkit {

inline bool contains(std::span<const MemberId> members, MemberId member) {
  return std::find(members.begin(), members.end(), member) != members.end();
}
Owners presentOwners(const ClusterState& state, PartitionId partition);
// Those of `a` that are not in `b`, in the order of `a`.
Owners difference(const Owners& a, const Owners& b);
RebalanceStart startEvent(const Rebalance& rebalance);

// Takes the moves from the pending ones and makes them final, or begins their hand-overs.
void runMoves(ApplyStep& step, const std::vector<OwnerChange>& moves,
              const std::vector<BeginMoves::FirstSource>& firstSources);
void putHandoff(ApplyStep& step, const Handoff& handoff);
// The new owners count from now on.
void flip(ApplyStep& step, const std::vector<Handoff>& handoffs);
// The old owners stay; whoever had begun to copy is told that the copy is not wanted (with handoff = safe it
// goes on).
void abandon(ApplyStep& step, const Handoff& handoff);
// An owner that had counted because its time was up has the data now; false: nobody misses that word.
bool proveLate(ApplyStep& step, PartitionId partition, MemberId member);
// Where no old owner of a hand-over lives, but a new one has its copy whole, that one serves from now on, and the
// hand-over ends. With a survivor, nobody else counts as living.
void serveWhatIsWhole(ApplyStep& step, MemberId survivor = {});
// Tells of the end and remembers how it went.
void finishRebalance(ApplyStep& step, RebalanceOutcome outcome);

}  // namespace clusterkit
