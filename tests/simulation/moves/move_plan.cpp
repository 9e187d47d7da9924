#include "simulation/moves/move_plan.hpp"

namespace clusterkit::sim {

using namespace std::chrono_literals;

std::string_view name(MoveFault fault) {
  switch (fault) {
    case MoveFault::None: return "moves-none";
    case MoveFault::KillProgram: return "moves-kill";
    case MoveFault::StopProgram: return "moves-stop";
    case MoveFault::RenameProgram: return "moves-rename";
    case MoveFault::FreezeProgram: return "moves-freeze";
    case MoveFault::MuteProgram: return "moves-mute";
    case MoveFault::CutOffProgram: return "moves-cut-off";
    case MoveFault::RestartDaemon: return "moves-node-restart";
    case MoveFault::CrashDaemon: return "moves-node-crash";
    case MoveFault::FreezeDaemon: return "moves-node-freeze";
    case MoveFault::HangDisk: return "moves-hanging-disk";
    case MoveFault::RebootMachine: return "moves-reboot";
    case MoveFault::LoseMachine: return "moves-lost-machine";
    case MoveFault::IsolateMachine: return "moves-isolate";
    case MoveFault::IsolateDaemon: return "moves-node-isolate";
    case MoveFault::CutLeaderLink: return "moves-leader-link";
    case MoveFault::SlowLinks: return "moves-slow-links";
    case MoveFault::TransferLeader: return "moves-transfer";
    case MoveFault::FailHooks: return "moves-failing-hook";
    case MoveFault::SlowHooks: return "moves-slow-hook";
    case MoveFault::RunTool: return "moves-tool";
  }
  return "?";
}

MovePlan::MovePlan(std::uint64_t seed, Backend backend)
    : cluster(seed, backend == Backend::Etcd ? backend : Backend::Raft) {
  Dice dice(seed ^ 0x6d6f7665u);
  cluster.nodes = dice.between(3, 4);
  cluster.raft = {};
  if (dice.oneIn(2)) {
    cluster.raft.snapshotEntries = static_cast<std::int64_t>(dice.between(20, 100));
    cluster.raft.trailingEntries = 10;
  }
  cluster.snapshotPiece = std::size_t{1} << 20;
  cluster.lazySyncDelay = 20ms;
  cluster.facts.partitionCount = static_cast<std::uint32_t>(dice.between(3, 8));
  cluster.facts.replicationFactor = static_cast<std::uint32_t>(dice.between(1, 3));
  cluster.facts.maxVoters = 5;
  cluster.facts.eventsRetain = dice.oneIn(4) ? 10 : 300;
  cluster.duties.emplace().rebalance.evenAfter = dice.oneIn(2) ? Duration(2s) : kDefaultEvenAfter;
  cluster.hostsPrograms = true;
  cluster.mixesVersions = cluster.stores = cluster.readsMessages = false;
  cluster.sinks.clear();
  if (cluster.engine) {
    cluster.engine->settings = {};
    cluster.engine->limits = {};
  }

  while (faults.empty())
    for (std::size_t fault = 0; fault < kMoveFaults; ++fault)
      if (dice.oneIn(4)) faults.push_back(static_cast<MoveFault>(fault));
  overlapsFaults = dice.oneIn(3);
  rounds = overlapsFaults ? 1 : 4;
  isDurable = cluster.facts.replicationFactor == 1 || dice.chance(overlapsFaults ? 75 : 33);
  startsDaemonsFirst = dice.oneIn(2);
  usesOtherNodes = dice.oneIn(2);
  maxMapLag = dice.pick<Duration>({1ms, 100ms, 900ms});
  maxCopyTime = dice.pick<Duration>({5ms, 100ms, 600ms});
  failedCopyPercent = dice.oneIn(4) ? 10 : 0;
  usesCallbacks = dice.oneIn(2);
  if (usesCallbacks && dice.oneIn(3)) cluster.duties->rebalance.handoff = HandoffMode::Acknowledged;
}

std::string MovePlan::describe() const {
  return std::to_string(cluster.facts.replicationFactor) + " copies" + (isDurable ? "" : " in memory") +
         (overlapsFaults ? ", overlapping faults" : "") + (usesOtherNodes ? ", several addresses" : "") +
         (usesCallbacks ? ", callbacks" : "");
}

}  // namespace clusterkit::sim
