#include "simulation/moves/move_nemesis.hpp"

namespace clusterkit::sim {

using namespace std::chrono_literals;

void MoveNemesis::after(Duration delay, Task task) {
  ++activeFaults_;
  world_.cluster.scheduler().after(delay, [this, due = std::move(task)]() mutable {
    --activeFaults_;
    if (due) due();
  });
}

void MoveNemesis::strike(MoveFault fault, MemberId victim, Duration duration) {
  ++injected_[static_cast<std::size_t>(fault)];
  world_.cluster.trace().note(Step::ProgramFault, static_cast<std::uint64_t>(fault), victim.value);
  world_.say(victim, name(fault), text(static_cast<std::uint64_t>(duration / 1ms)) + " ms");
  after(duration, harmProgram(fault, victim, duration));
}

Task MoveNemesis::harmProgram(MoveFault fault, MemberId victim, Duration duration) {
  Machine& machine = world_.machines.at(victim);
  const auto set = [](bool& flag) {
    flag = true;
    return [&flag] { flag = false; };
  };
  const auto restart = [this, victim] {
    fleet_.kill(victim);
    fleet_.start(victim);
  };
  switch (fault) {
    case MoveFault::None: return {};
    case MoveFault::KillProgram: fleet_.kill(victim); return restart;
    case MoveFault::StopProgram: fleet_.stop(victim); return restart;
    case MoveFault::RenameProgram:
      // Two new names at once look like two programs, of which the operator must retire the dead one.
      // A program with callbacks is named after its service.
      if (machine.program != nullptr && machine.program->kit().isAdmitted() && !world_.plan.usesCallbacks)
        fleet_.rename(victim);
      world_.dice.oneIn(2) ? fleet_.kill(victim) : fleet_.stop(victim);
      return restart;
    case MoveFault::FreezeProgram:
      if (machine.program != nullptr) machine.program->process().loop.freezeFor(duration);
      return {};
    case MoveFault::MuteProgram: return set(machine.isMute);
    case MoveFault::CutOffProgram: return set(machine.isCutOff);
    case MoveFault::FailHooks: return set(machine.failsCopies);
    case MoveFault::SlowHooks:
      machine.nextCopyDelay = world_.upTo(90s);
      return [&machine] { machine.nextCopyDelay = {}; };
    case MoveFault::RunTool:
      fleet_.runTool(victim, duration);
      return [this] { after(2 * kProgramLease, {}); };  // A tool that was killed counts as alive for a while.
    default: return harmNode(fault, victim, duration);
  }
}

Task MoveNemesis::harmNode(MoveFault fault, MemberId victim, Duration duration) {
  Cluster& cluster = world_.cluster;
  const auto start = [this, &cluster, victim] {
    if (!fleet_.isRetired(victim)) cluster.start(victim);
  };
  switch (fault) {
    case MoveFault::RestartDaemon: stopDaemon(victim); return [this, start] { after(1s, start); };
    case MoveFault::CrashDaemon: cluster.kill(victim); return start;
    case MoveFault::FreezeDaemon:
      if (SimNode* const node = cluster.node(victim)) node->loop().freezeFor(duration);
      return {};
    case MoveFault::HangDisk: cluster.disk(victim).faults.hangsUntil = world_.now() + duration; return {};
    case MoveFault::RebootMachine:
      cluster.kill(victim);
      fleet_.kill(victim);
      return [this, start, victim] {
        start();
        after(world_.upTo(world_.dice.oneIn(2) ? 100ms : 5000ms), [this, victim] { fleet_.start(victim); });
      };
    case MoveFault::LoseMachine: fleet_.retire(victim); return {};
    case MoveFault::TransferLeader:
      if (SimNode* const leader = cluster.leader())
        leader->gate().ask(TransferDuty{}, world_.now() + 2s, [](const Result<DutyResult>&) {});
      return {};
    default: return harmLinks(fault, victim);
  }
}

// A real node also waits until its primaries have moved, but for no more than a second.
void MoveNemesis::stopDaemon(MemberId member) {
  Cluster& cluster = world_.cluster;
  if (SimNode* const node = cluster.node(member); node != nullptr && node->isRunning())
    node->coordinator().propose(AnnounceStop{member, node->boot()}, {}, world_.now() + 500ms,
                                [](const WriteResult&) {});
  after(world_.dice.between(Duration(20ms), Duration(100ms)), [&cluster, member] { cluster.kill(member); });
}

Task MoveNemesis::harmLinks(MoveFault fault, MemberId victim) {
  Cluster& cluster = world_.cluster;
  std::vector<MemberId> others = cluster.members();
  if (fault == MoveFault::CutLeaderLink)
    others.assign(1, cluster.leader() ? cluster.leader()->member() : victim);
  const bool isolates = fault == MoveFault::IsolateMachine || fault == MoveFault::IsolateDaemon;
  GrayLinks::Faults faults;
  faults.cut = fault != MoveFault::SlowLinks;
  faults.delay = faults.cut ? Duration() : world_.upTo(700ms);
  setLinks(victim, others, faults);
  if (isolates && cluster.etcd() != nullptr) cluster.etcd()->cutOff.insert(victim);
  if (fault == MoveFault::IsolateMachine) world_.machines.at(victim).isCutOff = true;
  return [this, &cluster, victim, others] {
    setLinks(victim, others, {});
    if (cluster.etcd() != nullptr) cluster.etcd()->cutOff.erase(victim);
    world_.machines.at(victim).isCutOff = false;
  };
}

void MoveNemesis::setLinks(MemberId member, const std::vector<MemberId>& others,
                           const GrayLinks::Faults& faults) {
  for (const MemberId other : others) links_.faults(member, other) = links_.faults(other, member) = faults;
}

// Programs that sign off are replaced at once, so the last ones confirm writes that the first ones lack.
void MoveNemesis::causeOutage() {
  const MoveFault fault =
      world_.dice.pick<MoveFault>({MoveFault::KillProgram, MoveFault::StopProgram, MoveFault::RebootMachine});
  const Duration spread = fault == MoveFault::StopProgram ? 600ms : world_.dice.pick<Duration>({1ms, 4s});
  const Duration length = world_.dice.pick<Duration>({1s, 5s, 30s});
  for (const MemberId member : fleet_.members())
    after(world_.upTo(spread), [this, fault, member, duration = spread + world_.upTo(length)] {
      strike(fault, member, duration);
    });
}

}  // namespace clusterkit::sim
