// Names what the requests of a stalled node wait for. It is pure, and has no say in whether the node is
// stalled.
#pragma once

#include <vector>

#include "cluster/serving/serving_status.hpp"

namespace clusterkit {

// StallEvidence is what the node knows at the time of the stall.
struct StallEvidence {
  MemberId self, leader;  // The leader is 0 if none is known.
  bool consensusRuns = true;
  bool quorumOutside = false, engineStopsWrites = false;
  bool readsStalled = false;
  bool wasPaused = false;
  bool catchesUp = false;              // The node receives a snapshot, or has entries left to apply.
  bool commitsWait = false;            // The leader's log does not advance.
  std::vector<MemberId> awaited = {};  // The leader lacks the responses of these members.
  std::vector<MemberId> slowDisks = {}, fullDisks = {};  // Both cover all nodes, including this one.
};

// Returns the causes of the stall. The list is never empty.
std::vector<Wait> findStallCauses(const StallEvidence& evidence);

}  // namespace clusterkit
