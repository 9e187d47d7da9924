// Names what the requests of a stalled node wait for. It is pure, and has no say in whether the node is stalled.
#pragma once

#include <vector>

#include "cluster/serving/serving_status.hpp"

namespace clusterkit {

// What the node knows at the time of the stall.
struct StallEvidence {
  MemberId self, leader;  // the leader is 0 if none is known
  bool consensusRuns = true;
  bool quorumOutside = false, engineStopsWrites = false;
  bool readsStalled = false;
  bool wasPaused = false;
  bool catchesUp = false;              // it receives a snapshot, or has committed entries left to apply
  bool commitsWait = false;            // the leader's log does not advance
  std::vector<MemberId> awaited = {};  // the members whose response the leader lacks
  std::vector<MemberId> slowDisks = {}, fullDisks = {};  // of all nodes, including this one
};

// The result is never empty.
std::vector<Wait> findStallCauses(const StallEvidence& evidence);

}  // namespace clusterkit
