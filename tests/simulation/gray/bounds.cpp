#include "simulation/gray/bounds.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

constexpr Duration kNormalLatency = 100ms;
constexpr Duration kLinkComparison = 4s;  // It includes the time until a client writes.
constexpr std::uint64_t kMaxTerms = 3;
// With more loss, retransmissions can delay a renewal for the 5 s that a lock holder has to spare.
constexpr std::uint32_t kMaxLossForLeases = 15;

// Includes the time in which the fault is noticed.
Duration failoverTime(const GrayPlan& plan) {
  return plan.cluster.engine ? plan.cluster.engine->settings.lease + 2s : Duration(2s);
}

// A forwarded read crosses four links, and may wait for the previous read at both nodes. It is retried once
// if that takes longer than the consensus allows.
Duration latencyOverSlowLinks(const GrayPlan& plan) { return kNormalLatency + 16 * plan.delay; }

Duration latencyUnder(const GrayPlan& plan) {
  switch (plan.fault) {
    // A write waits for the sync that is under way, and then for its own.
    case GrayFault::AllDisksSlow: return kNormalLatency + 3 * plan.delay;
    case GrayFault::AllLinksSlow: return latencyOverSlowLinks(plan);
    case GrayFault::PacketLoss: return 8s;
    default: return kNormalLatency;
  }
}

// A leader hears nothing for a round trip when its links become slow at once. It may then step down.
bool mayLoseQuorum(const GrayPlan& plan) {
  return 2 * (plan.delay + plan.cluster.raft.heartbeat) > plan.cluster.raft.electionTimeout;
}

// A victim with slow links can lead as long as its round trips pass the comparison of links. A Raft leader
// usually steps down sooner, but not if the fault begins between a heartbeat and its response: the delay then
// arrives as two gaps, and the election timeout adapts to the first.
bool slowVictimMayLead(const GrayPlan& plan) {
  return plan.fault == GrayFault::SlowLinks && 2 * plan.delay <= 600ms;
}

// A round trip exceeds the time for which a Raft leader waits for a majority.
bool mayLoseQuorumBySlowLinks(const GrayPlan& plan) {
  return 2 * plan.delay > plan.cluster.raft.electionTimeout + plan.cluster.raft.heartbeat;
}

// On etcd the leader's disk is not on the path of a write. It matters only when its queue is full.
bool diskIsOffPath(const GrayPlan& plan) {
  return plan.cluster.engine && (plan.fault == GrayFault::SlowDisk || plan.fault == GrayFault::HangingDisk);
}

}  // namespace

Bounds boundsUnderFault(const GrayPlan& plan) {
  Bounds bounds{.latency = latencyUnder(plan),
                .smallWritesGetThrough = plan.fault == GrayFault::LargeMessageLoss,
                .victimsAreCutOff = plan.idleVictims};
  if (plan.fault == GrayFault::PacketLoss) bounds.terms = kMaxTerms;
  bounds.leasesSurvive = plan.lossPercent <= kMaxLossForLeases;
  if (!plan.hitsLeader && !(plan.fault == GrayFault::AllLinksSlow && mayLoseQuorum(plan))) return bounds;
  bounds.terms = kMaxTerms;
  if (diskIsOffPath(plan)) return bounds;
  bounds.recovery = failoverTime(plan);
  if (plan.fault == GrayFault::AllLinksSlow || slowVictimMayLead(plan)) {
    bounds.recovery += 8 * plan.delay;
    bounds.latency = latencyOverSlowLinks(plan);
    if (plan.fault == GrayFault::SlowLinks && !plan.cluster.engine && mayLoseQuorumBySlowLinks(plan)) {
      bounds.replacement = bounds.recovery;
      bounds.mayKeepTerm = true;
    }
    return bounds;
  }
  if (plan.fault == GrayFault::LargeMessageLoss) bounds.recovery = kLinkComparison;
  // All followers look equally slow to such a leader, so it may name the other victim, which then hands over.
  if (plan.fault == GrayFault::SlowLinks && plan.followers != 0 && !plan.cluster.engine)
    bounds.recovery += kLinkComparison;
  bounds.replacement = bounds.recovery;
  // A leader waits for its own disk only to take a snapshot.
  const bool hitsDisk = plan.fault == GrayFault::SlowDisk || plan.fault == GrayFault::HangingDisk;
  if (hitsDisk && plan.cluster.raft.snapshotEntries == RaftOptions().snapshotEntries) {
    bounds.recovery = {};
    bounds.renewal = 4 * kNormalLatency;  // The change of leader may cost it an attempt.
  }
  return bounds;
}

Bounds boundsAfterCrash(const GrayPlan& plan) {
  Bounds bounds{.recovery = failoverTime(plan),
                .latency = latencyUnder(plan),
                .terms = kMaxTerms,
                .smallWritesGetThrough = plan.fault == GrayFault::LargeMessageLoss};
  if (plan.fault == GrayFault::AllDisksSlow || plan.fault == GrayFault::AllLinksSlow)
    bounds.recovery += 8 * plan.delay;
  if (slowVictimMayLead(plan)) bounds.latency = latencyOverSlowLinks(plan);
  if (plan.fault == GrayFault::LeaderCrash && !plan.crashIsSilent && !plan.cluster.engine)
    bounds.recovery = plan.cluster.raft.electionTimeout / 2;
  bounds.replacement = bounds.recovery;
  // A victim may win the election, and then hands over.
  if (plan.fault == GrayFault::LargeMessageLoss ||
      (plan.fault == GrayFault::SlowLinks && plan.cluster.engine))
    bounds.recovery += kLinkComparison;
  return bounds;
}

}  // namespace clusterkit::sim
