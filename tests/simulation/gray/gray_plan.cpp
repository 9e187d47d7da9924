#include "simulation/gray/gray_plan.hpp"

namespace clusterkit::sim {

using namespace std::chrono_literals;

std::string_view name(GrayFault fault) {
  switch (fault) {
    case GrayFault::SlowDisk: return "gray-slow-disk";
    case GrayFault::HangingDisk: return "gray-hanging-disk";
    case GrayFault::AllDisksSlow: return "gray-all-disks";
    case GrayFault::SlowLinks: return "gray-slow-links";
    case GrayFault::AllLinksSlow: return "gray-all-links";
    case GrayFault::OneWayLinks: return "gray-one-way";
    case GrayFault::PacketLoss: return "gray-packet-loss";
    case GrayFault::LargeMessageLoss: return "gray-large-loss";
    case GrayFault::ConnectionResets: return "gray-resets";
    case GrayFault::LeaderCrash: return "gray-leader-crash";
    case GrayFault::FlappingNode: return "gray-flapping";
    case GrayFault::EngineCutOff: return "gray-etcd-cut-off";
  }
  return "?";
}

// The faults take turns, so that a few seeds reach all of them. The last one needs an engine.
GrayPlan::GrayPlan(std::uint64_t seed, Backend backend)
    : cluster(seed, backend),
      fault(static_cast<GrayFault>(seed / kGraySeedInterval %
                                   (backend == Backend::Etcd ? kGrayFaults : kGrayFaults - 1))) {
  Dice dice(seed ^ 0x67726179u);
  drawCluster(dice);
  drawVictims(dice);
  drawSeverity(dice);
  drawCrash(dice);
}

void GrayPlan::drawCluster(Dice& dice) {
  cluster.nodes = dice.oneIn(2) ? 3 : dice.oneIn(4) ? 4 : 5;  // The fourth of four nodes is a learner.
  cluster.raft = {};
  if (dice.oneIn(2)) {
    cluster.raft.snapshotEntries = static_cast<std::int64_t>(dice.between(50, 200));
    cluster.raft.trailingEntries = 50;
  }
  cluster.snapshotPiece = std::size_t{1} << 20;
  cluster.lazySyncDelay = 20ms;  // The real storage plugins wait this long.
  cluster.facts.maxVoters = 5;
  cluster.facts.idempotencyRetain = 1000;
  cluster.duties.emplace().rebalance.delay = 100ms;
  cluster.clients = 2;
  cluster.watchPercent = 0;
  cluster.thinkMax = dice.oneIn(4) ? 100ms : 1s;
  cluster.mixesVersions = cluster.stores = false;
  cluster.sinks.clear();
  if (!cluster.engine) return;
  cluster.engine->settings = {};
  cluster.engine->settings.snapshotEntries = static_cast<std::uint64_t>(cluster.raft.snapshotEntries);
  cluster.engine->limits = {};
}

void GrayPlan::drawVictims(Dice& dice) {
  switch (fault) {
    case GrayFault::AllDisksSlow:
    case GrayFault::AllLinksSlow:
    case GrayFault::PacketLoss:
    case GrayFault::LeaderCrash: return;
    default: break;
  }
  const bool sparesLeader = fault == GrayFault::ConnectionResets || fault == GrayFault::FlappingNode;
  hitsLeader = !sparesLeader && !dice.oneIn(3);
  const std::size_t victims = cluster.voters() == 5 && dice.oneIn(2) ? 2 : 1;
  followers = victims - (hitsLeader ? 1 : 0);
}

// The fault outlasts the leases: a worker stops 8 s after its last renewal, and a lock holder after 10 s.
void GrayPlan::drawSeverity(Dice& dice) {
  duration = dice.between(Duration(11s), Duration(15s));
  switch (fault) {
    case GrayFault::SlowDisk: delay = dice.between(Duration(400ms), Duration(3s)); break;
    case GrayFault::AllDisksSlow: delay = dice.between(Duration(400ms), Duration(700ms)); break;
    case GrayFault::SlowLinks: delay = dice.between(Duration(20ms), dice.oneIn(2) ? 200ms : 3000ms); break;
    case GrayFault::AllLinksSlow: delay = dice.between(Duration(50ms), Duration(200ms)); break;
    case GrayFault::OneWayLinks:
      cutsIncoming = dice.oneIn(2);
      onlyLeaderLink = !hitsLeader && dice.oneIn(2);
      reportsDown = dice.oneIn(2);
      break;
    case GrayFault::PacketLoss: lossPercent = static_cast<std::uint32_t>(dice.between(5, 20)); break;
    case GrayFault::LargeMessageLoss: blocksLane = dice.oneIn(2); break;
    default: break;
  }
  idleVictims = fault == (cluster.engine ? GrayFault::EngineCutOff : GrayFault::OneWayLinks) && dice.oneIn(2);
}

void GrayPlan::drawCrash(Dice& dice) {
  const bool hitsAll = fault == GrayFault::AllDisksSlow || fault == GrayFault::AllLinksSlow;
  const bool leavesMajority = !hitsLeader && followers == 1 && cluster.voters() == 5;
  const bool crashes = fault == GrayFault::LeaderCrash || ((hitsAll || leavesMajority) && !dice.oneIn(4));
  if (!crashes) return;
  afterCrash = 11s;
  duration = dice.between(Duration(1ms), fault == GrayFault::LeaderCrash ? Duration(1s) : Duration(8s));
  crashIsSilent = dice.oneIn(4);
}

std::string GrayPlan::describe() const {
  std::string line = std::string(name(fault)) + ", " + std::to_string(cluster.nodes) + " nodes";
  if (hitsLeader) line += ", hits the leader";
  if (followers != 0) line += ", hits " + std::to_string(followers) + " of the followers";
  if (delay != Duration()) line += ", " + std::to_string(delay / 1ms) + " ms";
  if (lossPercent != 0) line += ", " + std::to_string(lossPercent) + " %";
  if (fault == GrayFault::OneWayLinks) line += cutsIncoming ? ", incoming" : ", outgoing";
  if (onlyLeaderLink) line += ", only the leader's link";
  if (reportsDown) line += ", reported as down";
  if (diskIsFull) line += ", full instead";
  if (blocksLane) line += ", blocks the lane";
  if (idleVictims) line += ", no clients there";
  if (afterCrash) line += crashIsSilent ? ", then the leader's machine dies" : ", then the leader is killed";
  return line;
}

}  // namespace clusterkit::sim
