#include "controller/leader_groups.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "cluster/apply/groups/worker_report.hpp"
#include "controller/admission.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr Duration kMinReportTime = 500ms;
// This limits the ends in flight. Many workers expire together when their machine fails.
constexpr std::size_t kMaxWorkersEnding = 256;
// A running worker retries an unreachable node at least once per second.
constexpr Duration kWorkerReturnTime = 2s;

Failure deposed() { return {Status::NotLeader, "leadership was lost meanwhile"}; }

Outcome runIsOver(const ReportWorker& report, std::string_view why) {
  return {OutcomeCode::WorkerEnded, {}, 0, "worker " + inQuotes(report.worker) + " " + std::string(why)};
}

Result<DutyResult> resultWith(Outcome outcome) {
  return dutyResultOf({WriteResult::Fate::Applied, std::move(outcome), {}, {}}, {});
}

}  // namespace

LeaderGroups::LeaderGroups(EventLoop& loop, Log& log, Coordinator& coordinator)
    : loop_(loop),
      log_(log),
      coordinator_(coordinator),
      leases_(coordinator.current(), loop.now()),
      planner_(coordinator.current(), loop.now()),
      proposer_(loop, coordinator, *this, kMaxWorkersEnding) {
  for (const auto& group : coordinator_.current().groups)
    if (group.value.waits)
      log_.warn("grants_wait", {{"group", group.key}, {"for_ms", group.value.settings.maxTtl}});
  proposer_.schedule();
}

void LeaderGroups::onState(const ClusterState& state, ClusterObserver::Events events) {
  for (const auto& event : events) {
    const auto* change = std::get_if<GroupChange>(&event->body);
    if (change == nullptr) continue;
    leases_.onChange(state, *change, loop_.now());
    planner_.onChange(state, *change, loop_.now());
    proposer_.schedule();
  }
}

// Most requests only renew, and write nothing to the log.
LocalRefusal LeaderGroups::renew(const RenewWorkerDuty& duty, MonotonicTime deadline, DutyAnswer& respond) {
  const ClusterState& state = coordinator_.current();
  if (auto refusal = whyNotReport(state, duty.report)) return resultWith(*std::move(refusal));
  if (const WorkerRecord* worker = findRun(state, duty.report)) {
    planner_.onRenewal(*worker, duty.version, loop_.now());
    for (const PartitionLoad& one : duty.loads)
      planner_.onLoad(state, *worker, one.partition, one.load(), loop_.now());
    proposer_.schedule();
  } else if (leases_.hasJustLeft(duty.report, loop_.now())) {
    return resultWith(runIsOver(duty.report, "has left with this run: join with another one"));
  }
  if (isNews(state, forTheLog(state, duty.report)))
    report(duty, deadline, std::move(respond));
  else
    confirm(duty.report, deadline, std::move(respond));
  return std::nullopt;
}

// A worker that has a lease keeps it even if the log accepts no writes, for example on full disks. The worker
// then repeats its report.
void LeaderGroups::report(const RenewWorkerDuty& duty, MonotonicTime deadline, DutyAnswer respond) {
  const WorkerRecord* worker = findRun(coordinator_.current(), duty.report);
  const bool hasLease = worker != nullptr && leases_.renew(*worker, loop_.now());
  const MonotonicTime limit =
      hasLease ? std::min(deadline, loop_.now() + std::max(kMinReportTime, worker->ttl / 20)) : deadline;
  ReportWorker command = forTheLog(coordinator_.current(), duty.report);
  planner_.onReport(command, loop_.now());
  coordinator_.propose(
      std::move(command), {{}, duty.by}, limit,
      [this, alive = lifetime_.watch(), hasLease, deadline, a = std::move(respond),
       run = ReportWorker{duty.report.group, duty.report.worker, duty.report.run}](
          const WriteResult& result) mutable {
        if (alive.expired()) return a(deposed());
        const bool committed = result.fate == WriteResult::Fate::Applied;
        if (committed ? !result.outcome.applied() : !hasLease) return a(dutyResultOf(result, {}));
        if (!committed)
          log_.debug("duty_refused", {{"command", ReportWorker::name}, {"reason", result.text}});
        confirm(run, deadline, std::move(a));
      },
      Route::HereOnly);
}

// The lease counts from now, and a majority must confirm afterwards that this node still leads. So any newer
// leader starts the worker's full TTL later than now.
void LeaderGroups::confirm(const ReportWorker& report, MonotonicTime deadline, DutyAnswer respond) {
  const WorkerRecord* worker = findRun(coordinator_.current(), report);
  const bool renewed =
      worker != nullptr && worker->status != WorkerStatus::Evicted && leases_.renew(*worker, loop_.now());
  ReadHandler confirmed =
      [this, alive = lifetime_.watch(), renewed, a = std::move(respond),
       run = ReportWorker{report.group, report.worker, report.run}](const Result<LogIndex>& barrier) mutable {
        if (alive.expired() || !barrier) return a(deposed());
        a(resultOfRenewal(run, renewed));
      };
  coordinator_.readBarrier(deadline, std::move(confirmed));  // rule Confirm
}

// Call this only after the read barrier. Before it, this node may not have applied everything that a follower
// has already told the worker.
Result<DutyResult> LeaderGroups::resultOfRenewal(const ReportWorker& run, bool renewed) const {
  const ClusterState& state = coordinator_.current();
  const WorkerRecord* worker = findRun(state, run);
  if (worker == nullptr)
    return resultWith(runIsOver(run, "has lost its lease: stop all work, and ask again"));
  if (worker->status == WorkerStatus::Evicted) return resultWith(evictedWorker(state, *worker));
  // Until the end of the lease is committed, a new leader could still keep the lease. The requesting node
  // retries.
  if (!renewed)
    return Failure{Status::Unavailable, "the lease of worker " + inQuotes(run.worker) +
                                            " has expired, and its end is not committed yet"};
  // A node can respond once it has applied the last change of this worker's grants, even if it lags
  // otherwise.
  return resultWith({OutcomeCode::Applied, worker->version, 0, {}});
}

void LeaderGroups::respondWithLoads(const GroupLoadsDuty& duty, DutyAnswer respond) {
  const ClusterState& state = coordinator_.current();
  DutyResult result;
  result.index = state.appliedIndex;
  if (const LoadMeter* loads = planner_.loadsOf(duty.group))
    state.forEachPartition(duty.group, [&](const GroupPartition& one) {
      if (const auto load = loads->find(one.name)) result.loads.push_back(PartitionLoad::of(one.name, *load));
    });
  loop_.post([a = std::move(respond), r = std::move(result)]() mutable { a(std::move(r)); });
}

// A single node that has restarted may run on an old copy of its data. Only the running workers can tell, so
// they get time to call before anything is granted.
MonotonicTime LeaderGroups::nextOtherWork() const {
  const auto& nodes = coordinator_.current().nodes;
  const bool restartedAlone = nodes.size() == 1 && nodes.begin()->value->incarnation > 1;
  return restartedAlone ? std::max(planner_.nextWake(), since_ + kWorkerReturnTime) : planner_.nextWake();
}

// Each call plans at most one group, so that the loop can do other work between two plans.
void LeaderGroups::proposeDue(std::size_t maxEnds) {
  const ClusterState& state = coordinator_.current();
  for (const EndWorker& one : leases_.takeExpired(state, loop_.now(), maxEnds))
    end(planner_.onExpiry(state, one, loop_.now()));
  if (loop_.now() < nextOtherWork()) return;
  if (auto decision = planner_.decide(state, loop_.now())) propose(*std::move(decision));
}

void LeaderGroups::end(const EndWorker& command) {
  auto done = [this, command](const WriteResult& result, std::optional<MonotonicTime> retryAt) {
    if (retryAt)
      leases_.stillThere(command, *retryAt);
    else if (result.outcome.applied())
      log_.info("worker_expired", {{"group", command.group}, {"worker", command.worker}});
  };
  proposer_.proposeEnd(command, lifetime_.guard(std::move(done)));
}

// The planner chooses the time of its next attempt itself.
void LeaderGroups::propose(GroupPlanner::Decision decision) {
  CommandBody command = decision.command;
  auto done = [this, decision = std::move(decision)](const WriteResult& result,
                                                     std::optional<MonotonicTime>) {
    const bool applied = result.fate == WriteResult::Fate::Applied && result.outcome.applied();
    if (applied)
      logDecision(decision);
    else if (const std::string reason = result.text + result.outcome.message;
             std::exchange(lastRefusal_, reason) != reason)
      log_.info("duty_refused", {{"command", commandName(decision.command)}, {"reason", reason}});
    planner_.done(decision.group, applied, loop_.now());
  };
  proposer_.proposeOther(std::move(command), lifetime_.guard(std::move(done)));
}

void LeaderGroups::logDecision(const GroupPlanner::Decision& decision) {
  const std::string& group = decision.group;
  lastRefusal_.clear();
  if (const auto* eviction = std::get_if<ControlWorker>(&decision.command)) {
    if (decision.ignoresGrants)
      log_.warn("worker_ignores_grants", {{"group", group}, {"worker", eviction->worker}});
    else
      log_.warn("worker_does_not_release", {{"group", group}, {"worker", eviction->worker}});
  }
  if (std::holds_alternative<ResumeGrants>(decision.command)) log_.info("grants_resumed", {{"group", group}});
  if (decision.movesByLoad > 0)
    log_.info("moves_by_load", {{"group", group}, {"partitions", decision.movesByLoad}});
}

}  // namespace clusterkit
