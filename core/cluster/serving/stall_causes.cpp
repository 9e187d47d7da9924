#include "cluster/serving/stall_causes.hpp"

#include <algorithm>

namespace clusterkit {
namespace {

std::optional<Wait> diskWaitOf(MemberId node, const StallEvidence& evidence) {
  if (std::ranges::count(evidence.fullDisks, node) > 0) return Wait{WaitCause::FullDisk, node};
  if (std::ranges::count(evidence.slowDisks, node) > 0) return Wait{WaitCause::Disk, node};
  return std::nullopt;
}

// Returns what keeps the leader from committing entries or confirming reads.
std::vector<Wait> leaderWaits(const StallEvidence& evidence) {
  std::vector<Wait> waits;
  if (const auto disk = diskWaitOf(evidence.leader, evidence)) waits.push_back(*disk);
  if (evidence.quorumOutside) return waits.empty() ? std::vector{Wait{WaitCause::Engine}} : waits;
  for (const MemberId node : evidence.awaited)
    waits.push_back(diskWaitOf(node, evidence).value_or(Wait{WaitCause::Link, node}));
  if (waits.empty()) waits.push_back({evidence.wasPaused ? WaitCause::NodeLoop : WaitCause::Consensus});
  return waits;
}

}  // namespace

std::vector<Wait> findStallCauses(const StallEvidence& evidence) {
  if (evidence.engineStopsWrites) return {Wait{WaitCause::Engine}};
  if (!evidence.consensusRuns) return {Wait{WaitCause::Consensus}};
  const auto ownDisk = diskWaitOf(evidence.self, evidence);
  if (!evidence.leader) {
    if (ownDisk) return {Wait{WaitCause::Leader}, *ownDisk};
    return {Wait{WaitCause::Leader}};
  }
  if (evidence.wasPaused && evidence.readsStalled && !ownDisk) return {Wait{WaitCause::NodeLoop}};
  if (evidence.leader == evidence.self || evidence.commitsWait) return leaderWaits(evidence);
  if (ownDisk) return {*ownDisk};
  if (evidence.catchesUp) return {Wait{WaitCause::CatchUp}};
  // With an outside engine, a follower reads from the engine and writes through the leader.
  if (evidence.quorumOutside && evidence.readsStalled) return {Wait{WaitCause::Engine}};
  return {Wait{WaitCause::Link, evidence.leader}};
}

}  // namespace clusterkit
