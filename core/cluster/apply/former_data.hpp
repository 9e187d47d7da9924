// Recognizes a store that has started without its data, and later starts with that data again, as when a volume
// is mounted at last. Both starts may have had a history file, so only the marks tell the two volumes apart. Only
// apply uses this header.
#pragma once

#include "cluster/apply/apply_step.hpp"

namespace clusterkit {

// Returns whether the start has other data than the store has run on since its last incomplete start.
bool showsFormerData(const ClusterState& state, const StartStore& start);
// Updates NodeRecord::lostEpochs. Call it before the start changes any partition. Pointers to the node become
// invalid.
void recordLostData(ApplyStep& step, const StartStore& start, bool hasFormerData);

}  // namespace clusterkit
