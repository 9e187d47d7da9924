#include "simulation/groups/worker_fleet.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

// Below the default release_timeout, which a group has that its workers have made.
constexpr Duration kGroupRestLimit = 55s;

// Under a lasting fault, each partition that can run must run for kSteadyWork without a break, within
// kLastingLimit.
constexpr Duration kLastingTick = 100ms, kSteadyWork = 4s, kLastingLimit = 90s;

}  // namespace

WorkerFleet::WorkerFleet(Cluster& cluster, GroupPlan plan)
    : cluster_(cluster),
      plan_(std::move(plan)),
      dice_(cluster.plan().seed ^ 0x776f726bu),
      route_(cluster),
      holders_(cluster.scheduler(), cluster.verdict()),
      parts_{cluster, plan_, dice_, route_, holders_},
      operator_(parts_) {
  cluster_.oracle().onState = [this](MemberId member, ClusterObserver::Events events) {
    holders_.applied(events);
    if (SimNode* const node = cluster_.node(member);
        plan_.multiplied != 0 && node != nullptr && node->isRunning()) {
      const Group* group = node->coordinator().current().groups.find(kGroup);
      if (group != nullptr && group->partitions == plan_.multiplied) parts_.multiplied = true;
    }
    route_.onState(member);
  };
}

WorkerFleet::~WorkerFleet() { cluster_.oracle().onState = {}; }

void WorkerFleet::begin() {
  operator_.begin();
  for (std::uint64_t id = 0; id < plan_.ids; ++id) start(id);
  turn();
}

void WorkerFleet::calmDown() {
  parts_.calm = true;
  if (staying().empty()) start(0);
}

void WorkerFleet::start(std::uint64_t id) {
  cluster_.trace().note(Step::WorkerStarted, processes_.size() + 1, id);
  processes_.emplace_back(parts_, processes_.size() + 1, "worker-" + text(id), id == 2 ? 2 : 1);
}

std::vector<WorkerProcess*> WorkerFleet::staying() {
  std::vector<WorkerProcess*> all;
  for (WorkerProcess& process : processes_)
    if (process.stays()) all.push_back(&process);
  return all;
}

// A fault shows most at a process that works, so it mostly waits for one.
void WorkerFleet::turn() {
  if (parts_.calm) return;
  const std::vector<WorkerProcess*> all = staying();
  WorkerProcess* const some = all.empty() ? nullptr : dice_.pick(all);
  if (some != nullptr && !some->works() && !dice_.oneIn(20))
    return cluster_.scheduler().after(50ms, [this] { turn(); });
  const WorkerFault fault = dice_.pick(plan_.faults);
  if (some != nullptr && fault != WorkerFault::Start)
    harm(fault, *some);
  else if (all.size() <= plan_.ids)
    start(dice_.below(plan_.ids));
  cluster_.scheduler().after(dice_.between(Duration(1ms), plan_.betweenFaultsMax), [this] { turn(); });
}

void WorkerFleet::harm(WorkerFault fault, WorkerProcess& process) {
  cluster_.trace().note(Step::WorkerFault, static_cast<std::uint64_t>(fault), process.number());
  const Duration span = dice_.between(Duration(100ms), Duration(2500ms));
  switch (fault) {
    case WorkerFault::Start: return;
    case WorkerFault::Pause: return process.pauseFor(span);
    case WorkerFault::Cut: return process.cutFor(span);
    case WorkerFault::Stall: return process.stall();
    case WorkerFault::PartWithLeader: return partWithLeader(process);
    case WorkerFault::GiveBack: return process.giveBack();
    case WorkerFault::Crash: process.crash(); break;
    case WorkerFault::Leave: process.leave(); break;
  }
  if (dice_.oneIn(4)) return;
  cluster_.scheduler().after(span / 4, [this, id = digitOf(process.id())] {
    if (!parts_.calm) start(id);
  });
}

// A leader that hands over and then hears nobody takes itself for the leader beside its successor.
void WorkerFleet::partWithLeader(WorkerProcess& process) {
  SimNode* const leader = cluster_.leader();
  if (leader == nullptr || cluster_.scheduler().now() < partedUntil_) return;
  const MemberId member = leader->member();
  const Duration span = dice_.between(Duration(1600ms), Duration(2200ms));
  partedUntil_ = cluster_.scheduler().now() + span;
  process.reachOnly(member, span);
  leader->coordinator().consensus().stepDown(MemberId(), [](const CallOutcome&) {});
  for (const MemberId other : cluster_.members()) cluster_.network().cut(other, member);
  cluster_.scheduler().after(span, [this, member] {
    for (const MemberId other : cluster_.members()) cluster_.network().mend(other, member);
  });
}

// Each new leader restarts all leases. Under faults, few lead long enough to expire a lease that the previous
// leader renewed.
void WorkerFleet::finish() {
  expectRest();
  if (cluster_.verdict().holds() && dice_.oneIn(3)) {
    partWithLeader(*dice_.pick(staying()));
    cluster_.runFor(std::max(partedUntil_ - cluster_.scheduler().now(), Duration()));
    expectRest();
  }
  if (cluster_.verdict().holds() && plan_.lasting != LastingFault::None) endureLastingFault();
  operator_.halt();
  for (WorkerProcess& process : processes_) process.crash();
}

void WorkerFleet::endureLastingFault() {
  start(plan_.ids);  // This worker is healthy.
  const std::vector<WorkerProcess*> all = staying();
  WorkerProcess& victim = **std::ranges::find_if(all, &WorkerProcess::works);
  parts_.lasting = plan_.lasting;
  parts_.victim = victim.number();
  if (plan_.lasting == LastingFault::HungCallbacks) victim.pauseFor(3s);

  std::map<std::string, MonotonicTime> idleAt;
  const MonotonicTime begin = cluster_.scheduler().now();
  const std::size_t first = plan_.lasting >= LastingFault::FailingPartition ? 1 : 0;
  for (std::size_t p = first; p < (parts_.multiplied ? plan_.multiplied : plan_.partitions); ++p)
    idleAt[plan_.nameOf(p)] = begin + 2s;
  for (std::uint64_t tick = 0; !idleAt.empty() && cluster_.verdict().holds(); ++tick) {
    prolongLastingFault(tick);
    cluster_.runFor(kLastingTick);
    const MonotonicTime now = cluster_.scheduler().now();
    const std::vector<WorkerProcess*> running = staying();
    for (auto& one : idleAt)
      if (std::ranges::none_of(running,
                               [&one](const WorkerProcess* process) { return process->worksOn(one.first); }))
        one.second = std::max(one.second, now);
    std::erase_if(idleAt, [now](const auto& one) { return now - one.second >= kSteadyWork; });
    if (!idleAt.empty() && now - begin > kLastingLimit)
      cluster_.verdict().broken("RunnablePartitionsRun", idleAt.begin()->first +
                                                             " does not run steadily under lasting fault " +
                                                             text(static_cast<std::uint64_t>(plan_.lasting)));
  }
}

void WorkerFleet::prolongLastingFault(std::uint64_t tick) {
  if (plan_.lasting == LastingFault::CrashLoop && tick % 4 == 0) {
    if (tick > 0) processes_.back().crash();
    start(100 + tick);
  }
  if (plan_.lasting != LastingFault::FatalPartition) return;
  for (WorkerProcess* process : staying()) {
    if (!process->worksOn(plan_.nameOf(0))) continue;
    process->crash();
    start(digitOf(process->id()));
  }
}

void WorkerFleet::expectRest() {
  if (cluster_.runUntil([this] { return !whatIsLeft(); }, kGroupRestLimit)) return;
  if (const auto left = whatIsLeft()) cluster_.verdict().broken(left->invariant, left->detail);
}

// Two processes with one id have one share.
std::optional<Violation> WorkerFleet::whatIsLeft() {
  SimNode* const leader = cluster_.leader();
  if (leader == nullptr) return Violation{"Converges", "nobody leads"};
  const std::vector<WorkerProcess*> all = staying();
  std::map<std::string, std::uint32_t> weights, held;
  std::uint32_t allWeights = 0;
  for (const WorkerProcess* process : all)
    if (weights.emplace(process->id(), process->weight()).second) allWeights += process->weight();
  const std::uint32_t count = parts_.multiplied ? plan_.multiplied : plan_.partitions;
  for (std::size_t number = 0; number < count; ++number) {
    const std::string name = plan_.nameOf(number);
    const GroupPartition* partition = leader->coordinator().current().findPartition(kGroup, name);
    if (partition == nullptr) return Violation{"EveryPartitionIsHeld", "there is no " + name};
    const auto works = [&](const WorkerProcess* one) { return one->worksOn(name, partition->epoch); };
    if (partition->state != GrantState::Held || std::ranges::none_of(all, works))
      return Violation{"EveryPartitionIsHeld",
                       "nobody works on " + name + ", which is " + std::string(toString(partition->state))};
    ++held[partition->worker];
  }
  for (const auto& [id, weight] : weights) {
    const std::uint32_t share = count * weight, has = held[id] * allWeights;
    if (std::max(share, has) - std::min(share, has) >= allWeights)
      return Violation{"SharesAreEven", id + " has " + text(held[id]) + " of " + text(count) +
                                            " partitions, with weight " + text(weight) + " of " +
                                            text(allWeights)};
  }
  return std::nullopt;
}

}  // namespace clusterkit::sim
