// Decides from the state alone whether a cancelled rebalance stays cancelled. These functions are pure.
#pragma once

#include "cluster/model/state.hpp"

namespace clusterkit {

// Returns the log index at which the newest existing pin was set, or 0 if there are no pins.
LogIndex lastPinOf(const ClusterState& state);

// Returns true if there is a reason to rebalance that the cancellation of `last` did not cover. A leader that
// has not seen the cancellation itself asks this.
//
// Some reasons date from the start of `last`: settings or pins have changed, or a removal has left copies
// missing. The others are a node that has gone away since `last` finished, one that has arrived since and
// owns nothing, one that is about to exit, and one that is being drained although `last` was not its drain.
// In those cases the previous leader, and not an operator, may have cancelled the plan. From
// kOutdatedCancellationLevel on, any drain, undrain or change of a weight or zone since the cancellation is a
// reason too.
bool hasChangedSince(const ClusterState& state, const FinishedRebalance& last);

}  // namespace clusterkit
