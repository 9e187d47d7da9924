#include "groups/group_planner.hpp"

#include <algorithm>
#include <utility>

#include "groups/even_shares.hpp"
#include "groups/load_shares.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// The planner pauses this long after a command has failed.
constexpr Duration kPlanAgain = 200ms;
// A plan looks at every partition and worker. With this pause for each, planning takes a small part of the
// leader's time.
constexpr Duration kPausePerPartition = 4us;
constexpr Duration kBetweenLooks = 5s;
// While a worker is held back or a partition is troubled, the group is planned this often, or less if large.
constexpr Duration kHealthInterval = 250ms;
// A worker that was evicted for a slow release gets this long to join again and take back its share. If
// others took that share, they would have to release it as slowly, and the evictions would never end.
constexpr Duration kRejoinTime = 1500ms;
// Continuous joins postpone a plan by at most this many times `delay`.
constexpr int kMaxDelay = 5;
// This many moves fit one command, however long their names are.
constexpr std::size_t kMaxMovesPerPlan = 200;

// Drops the assignments that do not fit one command. Returns false if it dropped any.
bool cutToFit(std::vector<PartitionAssignment>& assignments) {
  std::size_t bytes = 0;
  const auto end = std::ranges::find_if(assignments, [&bytes](const PartitionAssignment& one) {
    return (bytes += one.partition.size() + one.worker.size() + kBytesBesideNames) > kMaxListBytes;
  });
  const bool fits = end == assignments.end();
  assignments.erase(end, assignments.end());
  return fits;
}

// An eviction helps only if another worker can take over.
const WorkerRecord* workerThatIgnoresGrants(const GroupState& state, const Group& group,
                                            const WorkerHealth& health) {
  const WorkerRecord* found = nullptr;
  bool hasSuccessor = false;
  state.forEachWorker(group.name, [&](const WorkerRecord& one) {
    hasSuccessor |= one.takesPartitions() && !health.contactOf(one.id).awaited;
    if (one.status == WorkerStatus::Active && health.missesResponses(one))
      state.forEachPartitionOf(one, [&](const GroupPartition&) { found = &one; });
  });
  return hasSuccessor ? found : nullptr;
}

}  // namespace

GroupPlanner::GroupPlanner(const ClusterState& state, MonotonicTime now) : since_(now) {
  for (const auto& group : state.groups) {
    memories_.try_emplace(group.key);
    wakeBy(group.key, now);
  }
}

void GroupPlanner::wakeBy(const std::string& group, MonotonicTime when) {
  if (when < wakes_.find(group).value_or(MonotonicTime::max())) wakes_.set(group, when);
}

void GroupPlanner::onChange(const ClusterState& state, const GroupChange& change, MonotonicTime now) {
  const Group* group = state.groups.find(change.group);
  if (group == nullptr || change.kind == GroupChange::Kind::Deleted) {
    memories_.erase(change.group);
    smallGroups_.forget(change.group);
  }
  if (group == nullptr) return wakes_.erase(change.group);
  Memory& memory = memories_[change.group];
  const Duration delay = group->settings.delay;
  if (change.kind == GroupChange::Kind::WorkerJoined) {
    if (now >= memory.joinsUntil) memory.firstJoin = now;
    memory.joinsUntil = std::min(now + delay, memory.firstJoin + kMaxDelay * delay);
    memory.hasNewcomers = true;
    memory.rejoins.erase(change.worker);
    memory.health.onJoin(change.worker, change.run, now);
    memory.deploy.onJoin(change.worker, delay, now);
  } else if (change.kind == GroupChange::Kind::WorkerLeft) {
    if (change.reason == toString(WorkerEnd::Left))
      memory.deploy.onLeave(change.worker, memory.health.contactOf(change.worker).joinedAt < memory.firstJoin,
                            delay, now);
    if (memory.health.contactOf(change.worker).rejoins) memory.rejoins.set(change.worker, now + kRejoinTime);
    if (change.reason == toString(WorkerEnd::Evicted))
      memory.health.onEviction(change.worker, change.run, now);
    memory.health.onLeave(change.worker);
    memory.ends.erase(change.worker);
  } else if (change.kind == GroupChange::Kind::PartitionFailed && change.failures == 1) {
    // A partition that has failed before says nothing about this worker.
    if (const WorkerRecord* worker = state.findWorker(change.group, change.worker);
        worker != nullptr && worker->run == change.run)
      memory.health.penalize(*worker, kHeldForFailures, now);
  }
  wakeBy(change.group, std::max(now, memory.notBefore));
}

void GroupPlanner::onRenewal(const WorkerRecord& worker, std::optional<std::uint64_t> version,
                             MonotonicTime now) {
  Memory& memory = memories_[worker.group];
  const bool missed = memory.health.missesResponses(worker);
  memory.health.onRenewal(worker, version ? std::optional(LogIndex(*version)) : std::nullopt, now);
  if (memory.health.missesResponses(worker) != missed) wakeBy(worker.group, std::max(now, memory.notBefore));
}

EndWorker GroupPlanner::onExpiry(const ClusterState& state, EndWorker end, MonotonicTime now) {
  const WorkerRecord* worker = state.findWorker(end.group, end.worker);
  if (worker == nullptr || worker->status != WorkerStatus::Active) return end;
  Memory& memory = memories_[end.group];
  EndWorker& known = memory.ends[end.worker];
  if (known.incarnation == end.incarnation) return known;
  end.skipsGrace = memory.health.whyHeldBack(*worker, now) == kHeldForCrashLoop;
  memory.retries.onExpiry(state, *worker, memory.health, end);
  memory.health.onExpiry(*worker, now);
  return known = std::move(end);
}

void GroupPlanner::onLoad(const ClusterState& state, const WorkerRecord& worker, const std::string& partition,
                          double load, MonotonicTime now) {
  const GroupPartition* held = state.findPartition(worker.group, partition);
  if (held == nullptr || !held->isGranted() || held->worker != worker.id) return;
  LoadMeter& loads = memories_[worker.group].loads;
  if (loads.empty()) wakeBy(worker.group, now + LoadMeter::kWarmUp);
  loads.report(partition, load, now);
}

void GroupPlanner::onReport(const ReportWorker& report, MonotonicTime now) {
  const auto memory = memories_.find(report.group);
  if (memory == memories_.end()) return;
  for (const ReleasedGrant& one : report.released)
    if (const auto order = memory->second.orders.find(partitionKey({}, one.partition));
        order != memory->second.orders.end())
      order->second.since = now;
}

const LoadMeter* GroupPlanner::loadsOf(const std::string& group) const {
  const auto known = memories_.find(group);
  return known != memories_.end() ? &known->second.loads : nullptr;
}

void GroupPlanner::done(const std::string& group, bool applied, MonotonicTime now) {
  const auto known = memories_.find(group);
  if (known == memories_.end()) return;
  Memory& memory = known->second;
  memory.busy = false;
  if (!applied) memory.notBefore = now + kPlanAgain;
  wakeBy(group, std::max(now, memory.notBefore));
}

std::optional<GroupPlanner::Decision> GroupPlanner::decide(const ClusterState& state, MonotonicTime now) {
  const std::optional<std::string> name = wakes_.takeDue(now);
  const Group* group = name ? state.groups.find(*name) : nullptr;
  if (group == nullptr) return std::nullopt;
  Memory& memory = memories_[group->name];
  if (memory.busy) return std::nullopt;
  memory.notBefore = now + kPausePerPartition * (group->partitions + group->workers);
  std::optional<Decision> decision = decide(state, *group, memory, now);
  memory.busy = decision.has_value();
  return decision;
}

// A step that makes no decision schedules its own next check.
std::optional<GroupPlanner::Decision> GroupPlanner::decide(const ClusterState& state, const Group& group,
                                                           Memory& memory, MonotonicTime now) {
  if (group.waits) {
    const MonotonicTime over = since_ + group.settings.maxTtl;
    if (now >= over) return Decision{group.name, ResumeGrants{group.name}};
    wakeBy(group.name, over);
    return std::nullopt;
  }
  if (auto eviction = overdueWorker(state, group, memory, now))
    return Decision{group.name, *std::move(eviction)};
  if (const WorkerRecord* worker = workerThatIgnoresGrants(state, group, memory.health)) {
    memory.health.penalize(*worker, kHeldForLostResponses, now);
    return Decision{group.name,
                    ControlWorker{group.name, worker->id, ControlWorker::Action::Evict, worker->incarnation},
                    0, true};
  }
  if (auto news = reviewHealth(state, group, memory, now)) return Decision{group.name, *std::move(news)};
  while (memory.rejoins.takeDue(now)) {
  }
  if (memory.rejoins.next() != MonotonicTime::max()) {
    wakeBy(group.name, memory.rejoins.next());
    return std::nullopt;
  }
  GroupView view(state, group, memory.health, memory.retries, now);
  smallGroups_.inform(group, view);
  if (view.problem().workers.empty() || group.paused) return std::nullopt;
  if (auto assignment = share(view, group, memory, now)) return Decision{group.name, *std::move(assignment)};
  const bool hasUnassigned =
      std::ranges::count(view.problem().partitions, kNoWorker, &ShareProblem::Partition::worker) > 0;
  if (now < std::max(memory.joinsUntil, memory.deploy.until()) || hasUnassigned) return std::nullopt;
  return lookAtLoads(view, group, memory, now);
}

std::optional<ControlWorker> GroupPlanner::overdueWorker(const ClusterState& state, const Group& group,
                                                         Memory& memory, MonotonicTime now) {
  const std::uint64_t scan = ++memory.scans;
  std::optional<ControlWorker> eviction;
  // The state is sorted like the orders, so this hint saves a search for each partition.
  auto hint = memory.orders.begin();
  const auto await = [&](std::string what, LogIndex epoch, const std::string& workerId) {
    hint = memory.orders.try_emplace(hint, std::move(what), Order{epoch, now, scan});
    Order& order = (hint++)->second;
    order = {epoch, order.epoch == epoch ? order.since : now, scan};
    const MonotonicTime due = order.since + group.settings.releaseTimeout;
    if (now < due) return wakeBy(group.name, due);
    const WorkerRecord& worker = *state.findWorker(group.name, workerId);
    if (worker.takesPartitions()) memory.health.expectRejoin(worker.id);
    if (worker.status != WorkerStatus::Evicted)
      eviction = ControlWorker{group.name, worker.id, ControlWorker::Action::Evict, worker.incarnation};
  };
  state.forEachPartition(group.name, [&](const GroupPartition& one) {
    if (one.state == GrantState::Releasing && !group.isChild(one.name))
      await(partitionKey({}, one.name), one.epoch, one.worker);
  });
  state.forEachWorker(group.name, [&](const WorkerRecord& one) {
    if (one.status == WorkerStatus::Leaving) await(one.id, one.incarnation, one.id);
    // Nothing else ends the reservations of a worker that never names its count.
    else if (one.countUnknown)
      state.forEachPartitionOf(one, [&](const GroupPartition&) { await(one.id, one.incarnation, one.id); });
  });
  std::erase_if(memory.orders, [scan](const auto& one) { return one.second.lastScan != scan; });
  return eviction;
}

// Returns the command that publishes new conclusions about workers and partitions, if there are any.
std::optional<AssignPartitions> GroupPlanner::reviewHealth(const ClusterState& state, const Group& group,
                                                           Memory& memory, MonotonicTime now) {
  memory.health.review(state, group, now);
  AssignPartitions news{.group = group.name, .byLoad = group.byLoad};
  news.recovered = memory.retries.review(state, group, memory.health, now);
  bool watches = false;
  state.forEachWorker(group.name, [&](const WorkerRecord& one) {
    if (one.status != WorkerStatus::Active) return;
    const std::string_view reason = memory.health.whyHeldBack(one, now);
    watches |= !reason.empty() || memory.retries.isWatching();
    if (reason != one.heldBack && news.holds.size() < kMaxMovesPerPlan)
      news.holds.push_back({one.id, std::string(reason)});
  });
  if (watches) wakeBy(group.name, now + std::max<Duration>(kHealthInterval, 20 * (memory.notBefore - now)));
  return news.holds.empty() && news.recovered.empty() ? std::nullopt : std::optional(std::move(news));
}

// While workers are joining, no held partition is moved, and a group without grants gets none. Otherwise the
// first worker would get all partitions.
std::optional<AssignPartitions> GroupPlanner::share(GroupView& view, const Group& group, Memory& memory,
                                                    MonotonicTime now) {
  const bool joining = now < memory.joinsUntil;
  if (joining) wakeBy(group.name, memory.joinsUntil);
  if (joining && group.granted == 0) return std::nullopt;
  if (now < memory.deploy.until()) wakeBy(group.name, memory.deploy.until());
  const bool balances = !joining && now >= memory.deploy.until();
  view.problem().spreads = balances && std::exchange(memory.hasNewcomers, false);
  bool whole = balances;
  if (group.byLoad) {
    view.weigh(memory.loads);
    shareByLoad(view.problem());
    whole = whole && fillNewWorkers(view.problem());
  } else {
    shareEvenly(view.problem());
  }
  smallGroups_.record(group, view);
  AssignPartitions command{group.name, view.grants(), {}, group.byLoad};
  std::vector<PartitionAssignment>& assignments = command.assignments;
  std::ranges::move(memory.retries.place(view, now), std::back_inserter(assignments));
  if (!joining) std::ranges::move(view.requiredMoves(), std::back_inserter(assignments));
  if (balances) std::ranges::move(view.moves(), std::back_inserter(assignments));
  view.keepWithinLimits(assignments);
  if (cutToFit(assignments) && whole) command.plannedAt = group.version;
  // Even an empty command is needed to record that the new workers have their share. Otherwise they could
  // take more later, and bypass the limit on moves by load.
  const bool endsNews =
      group.byLoad && whole && std::ranges::any_of(view.problem().workers, &ShareProblem::Worker::isNew);
  return assignments.empty() && !endsNews ? std::nullopt : std::optional(std::move(command));
}

// The moves continue down to half the tolerance, so that the next small change of a load does not restart
// them.
std::optional<GroupPlanner::Decision> GroupPlanner::lookAtLoads(GroupView& view, const Group& group,
                                                                Memory& memory, MonotonicTime now) {
  if (memory.loads.empty() && !group.byLoad) return std::nullopt;
  const bool due = now >= memory.nextLook;
  if (due) memory.nextLook = now + kBetweenLooks;
  wakeBy(group.name, memory.nextLook);
  if (!due) return std::nullopt;
  memory.loads.forgetOld(now);
  memory.pace.forgetOld(now);
  if (group.byLoad && memory.loads.empty() && now - since_ >= LoadMeter::kRemembered)
    // No loads are reported any more, so the group is distributed by count again.
    return Decision{group.name, AssignPartitions{group.name}};
  if (!memory.loads.isWarm(now)) return std::nullopt;

  view.weigh(memory.loads);
  view.rest(memory.pace);
  const double tolerance = group.settings.tolerance / 100.0, margin = tolerance / 2;
  memory.relieving = excessOf(view.problem()) > (memory.relieving ? margin : tolerance);
  const std::size_t most = std::min(
      kMaxMovesPerPlan, memory.pace.movesLeft(group.splitting ? group.formerCount : group.partitions, now));
  if (!memory.relieving || most == 0) return std::nullopt;
  const std::vector<std::size_t> moved = relieveBusiest(view.problem(), margin, most);
  memory.relieving = !moved.empty();
  if (moved.empty()) return std::nullopt;
  for (const std::size_t partition : moved) memory.pace.moved(view.nameOf(partition), now);
  AssignPartitions command{group.name, view.moves(), group.version, true};
  view.keepWithinLimits(command.assignments);
  return Decision{group.name, std::move(command), moved.size()};
}

}  // namespace clusterkit
