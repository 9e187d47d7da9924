// What the other commands do to partitions while the cluster tracks copies (cluster/model/data_hooks.hpp).
// Only apply uses this header, and cluster/apply/tracking implements it.
//
// A node that fails or returns needs no call of its own, because every command ends with followDataHooks().
// The other functions require StateHeader::tracksCopies.
#pragma once

#include <vector>

#include "cluster/apply/apply_step.hpp"
#include "cluster/model/tracked_copies.hpp"

namespace clusterkit {

// Begins or ends the tracking, updates the OwnerCondition of every node, and lets their partitions follow.
// It completes a rebalance of which nothing is left. Pointers to nodes become invalid.
void followDataHooks(ApplyStep& step);
// Call it before the cluster changes to the handoff mode. It ends the tracking and forgets all data hooks,
// unless there are programs and the mode is one in which they are tracked.
void forgetDataHooks(ApplyStep& step, HandoffMode mode);

void trackStart(ApplyStep& step, MemberId member, TrackedCopies::Start start);
// Takes the steps that have waited because the member had announced its stop.
void trackEndOfStop(ApplyStep& step, MemberId member);
// Replaces the primary of each partition, if possible by the first of the new owners.
void trackPromotions(ApplyStep& step, const std::vector<OwnerChange>& promotions);
// Begins moves of partitions that have owners.
void trackMoves(ApplyStep& step, const std::vector<OwnerChange>& moves);
// Cancels the running moves that would release `member`, or all of them if it is 0.
void cancelTrackedMoves(ApplyStep& step, MemberId member = {});
// Call it before a recovery removes the other nodes one by one, so that no step relies on their copies.
void distrustAllBut(ApplyStep& step, MemberId survivor);
// Lets the primaries of these partitions, which have owners, merge the member's data once its hook runs.
void trackUnmergedData(ApplyStep& step, MemberId member, const std::vector<PartitionId>& partitions);
// These two are called when the member is no longer in the state.
void trackRemoval(ApplyStep& step, MemberId member, const NodeId& id);
void trackNewMember(ApplyStep& step, MemberId old, const NodeSpec& node);
// Returns false if no partition that the command names can continue with another owner.
bool giveUpTrackedWait(ApplyStep& step, const GiveUpWaiting& command);

}  // namespace clusterkit
