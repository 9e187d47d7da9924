// The leader dispatches leader requests, and carries out manual rebalances and their previews.
#include "controller/leader_duties.hpp"

#include <utility>

namespace clusterkit {
namespace {

// At most this many requests wait for one manual rebalance, and as many for a plan.
constexpr std::size_t kMaxWaiting = 64;
// A dry run with more moves is copied and encoded off the loop.
constexpr std::size_t kMaxInlineMoves = 1024;

DutyResult previewOf(const ClusterState& state, const RebalancePlan& plan) {
  DutyResult result;
  result.moves = withoutWaiting(state, plan).moves;
  return result;
}

// Returns true for the rare requests whose success also depends on the state, without apply checking that
// decision again.
bool needsCurrentState(const Duty& duty) {
  return !isRenewal(duty) && !std::holds_alternative<AcquireLockDuty>(duty) &&
         !std::holds_alternative<AbandonLockDuty>(duty) && !std::holds_alternative<GroupLoadsDuty>(duty) &&
         !std::holds_alternative<PreviewDuty>(duty);
}

}  // namespace

void LeaderDuties::handle(const Duty& duty, MonotonicTime deadline, DutyAnswer respond) {
  const bool isAnnouncement =
      std::holds_alternative<AnnounceDuty>(duty) || std::holds_alternative<JoinDuty>(duty);
  if (!controller_.leads() && !(migration_ && isAnnouncement)) {
    parts_.loop.post([a = std::move(respond)]() mutable {
      a(Failure{Status::Unavailable, "the leader has just been elected"});
    });
    return;
  }
  if (!needsCurrentState(duty) && !dispatch(duty, deadline, respond)) return;
  dispatchAfterBarrier(duty, deadline, std::move(respond));
}

// This node may lack a write that another node has acknowledged, or may have been deposed. After the barrier
// it has applied every write from before the request, so what it decides then is linearizable.
void LeaderDuties::dispatchAfterBarrier(Duty duty, MonotonicTime deadline, DutyAnswer respond) {
  parts_.coordinator.readBarrier(
      deadline, [this, alive = lifetime_.watch(), term = term_, duty = std::move(duty), deadline,
                 a = std::move(respond)](const Result<LogIndex>& barrier) mutable {
        if (alive.expired() || term_ != term || !barrier)
          return a(Failure{Status::NotLeader, "leadership was lost meanwhile"});
        if (LocalRefusal refusal = dispatch(duty, deadline, a)) a(*std::move(refusal));
      });
}

LocalRefusal LeaderDuties::dispatch(const Duty& duty, MonotonicTime deadline, DutyAnswer& respond) {
  if (const auto* renewal = std::get_if<RenewSessionDuty>(&duty))
    return leases_->sessions.renew(*renewal, deadline, respond);
  if (const auto* lock = std::get_if<AcquireLockDuty>(&duty))
    return leases_->locks.acquire(*lock, deadline, respond);
  if (const auto* worker = std::get_if<RenewWorkerDuty>(&duty))
    return leases_->groups.renew(*worker, deadline, respond);
  if (const auto* join = std::get_if<JoinDuty>(&duty))
    admission_.join(*join, deadline, std::move(respond));
  else if (const auto* announcement = std::get_if<AnnounceDuty>(&duty))
    admission_.announce(*announcement, deadline, std::move(respond));
  else if (const auto* removal = std::get_if<RemoveDuty>(&duty))
    removeAfterRollCall(*removal, deadline, std::move(respond));
  else if (const auto* stop = std::get_if<StopCheckDuty>(&duty))
    checkStop(*stop, std::move(respond));
  else if (const auto* transfer = std::get_if<TransferDuty>(&duty))
    transferAfterProbe(*transfer, std::move(respond));
  else if (const auto* rebalance = std::get_if<RebalanceDuty>(&duty))
    startRebalance(*rebalance, std::move(respond));
  else if (const auto* finish = std::get_if<FinishUpgradeDuty>(&duty))
    admission_.finishUpgrade(*finish, deadline, std::move(respond));
  else if (const auto* loads = std::get_if<GroupLoadsDuty>(&duty))
    leases_->groups.respondWithLoads(*loads, std::move(respond));
  else if (const auto* abandoned = std::get_if<AbandonLockDuty>(&duty))
    leases_->locks.abandon(*abandoned, std::move(respond));
  else
    preview(std::move(respond));
  return std::nullopt;
}

void LeaderDuties::onProposed(const Command& command) {
  if (leases_) leases_->locks.onProposed(command);
}

void LeaderDuties::noLeaderFor(const Duty& duty) {
  if (const auto* join = std::get_if<JoinDuty>(&duty)) admission_.tryMoved(*join);
}

// Returns nothing if the request starts a manual rebalance, or repeats the one that is being started.
std::optional<Result<DutyResult>> LeaderDuties::answerWithoutPlan(
    const std::optional<Idempotency>& key) const {
  const ClusterState& state = parts_.coordinator.current();
  const bool sameAsPlanned =
      manual_ && key && manual_->request.idempotency && manual_->request.idempotency->key == key->key;
  if (auto outcome = key ? outcomeOfRepeated(state, *key) : std::nullopt)
    return dutyResultOf(WriteResult{WriteResult::Fate::Applied, *outcome, {}, {}}, state.facts->id);
  if (sameAsPlanned && manual_->waiting.size() >= kMaxWaiting)
    return Failure{Status::Unavailable, "too many wait for this rebalance"};
  if (manual_ && !sameAsPlanned) return Failure{Status::Conflict, "a rebalance by hand is being planned"};
  if (!manual_ && state.rebalance) return Failure{Status::Conflict, "a rebalance is in progress"};
  return std::nullopt;
}

void LeaderDuties::startRebalance(const RebalanceDuty& duty, DutyAnswer respond) {
  CommandRequest request{idempotencyOf(duty, "rebalance"), duty.by};
  if (auto known = answerWithoutPlan(request.idempotency))
    return parts_.loop.post([a = std::move(respond), r = *std::move(known)]() mutable { a(std::move(r)); });
  if (manual_) return manual_->waiting.push_back(std::move(respond));
  // A rolling restart asks right after a node's start, when its program may just have connected.
  if (sinks_) sinks_->refresh();
  dryRun(std::move(respond),
         [this, request = std::move(request)](const SharedPlan& plan, DutyAnswer a) mutable {
           beginManual(std::move(request), *plan, std::move(a));
         });
}

// While the plan was computed, another rebalance may have started or the plan's input may have changed.
void LeaderDuties::beginManual(CommandRequest request, const RebalancePlan& plan, DutyAnswer respond) {
  if (auto known = answerWithoutPlan(request.idempotency)) return respond(*std::move(known));
  if (!manual_) {
    if (!canMoveAny(parts_.coordinator.current(), plan))
      return respond(Failure{Status::Conflict, "nothing to move"});
    if (!planner_.find(controller_.planInput(now())))
      return dryRun(std::move(respond),
                    [this, request = std::move(request)](const SharedPlan& newer, DutyAnswer a) mutable {
                      beginManual(std::move(request), *newer, std::move(a));
                    });
    manual_.emplace(ManualRebalance{std::move(request), parts_.loop.now() + kProposalLimit, {}, {}});
    controller_.requestRebalance();
    wake();
  }
  manual_->waiting.push_back(std::move(respond));
}

// An automatic plan that was already on its way comes first, or nothing is left to move by now.
void LeaderDuties::giveUpManual() {
  if (!manual_ || manual_->stage != ManualRebalance::Stage::Planned) return;
  const std::optional<Rebalance>& running = parts_.coordinator.current().rebalance;
  const bool isPreempted = running && running->trigger != RebalanceTrigger::Manual;
  if (!isPreempted && parts_.loop.now() < manual_->until) return;
  controller_.withdrawRebalance();
  endManual(isPreempted ? Failure{Status::Conflict, "a rebalance is in progress"}
                        : Failure{Status::Timeout, "no rebalance by hand was started in time"});
}

void LeaderDuties::endManual(const Result<DutyResult>& result) {
  if (!manual_) return;
  std::vector<DutyAnswer> waiting = std::move(manual_->waiting);
  manual_.reset();
  for (DutyAnswer& respond : waiting) respond(result);
}

void LeaderDuties::preview(DutyAnswer answer) {
  dryRun(std::move(answer), [this](const SharedPlan& plan, DutyAnswer a) {
    const ClusterState& current = parts_.coordinator.current();
    if (plan->moves.size() <= kMaxInlineMoves) return a(previewOf(current, *plan));
    const auto result = std::make_shared<DutyResult>();
    planner_.run(
        [result, plan, state = current] { result->encoded = fields::encode(previewOf(state, *plan)); },
        [result, respond = std::move(a)]() mutable { respond(std::move(*result)); });
  });
}

void LeaderDuties::dryRun(DutyAnswer respond, UniqueFunction<void(const SharedPlan&, DutyAnswer)> then) {
  if (planner_.waiting() >= kMaxWaiting)
    return parts_.loop.post([a = std::move(respond)]() mutable {
      a(Failure{Status::Unavailable, "too many requests are waiting for a rebalance plan"});
    });
  planner_.get(controller_.planInput(now()), [this, term = term_, a = std::move(respond),
                                              then = std::move(then)](const SharedPlan& plan) mutable {
    if (term_ != term) return a(Failure{Status::NotLeader, "leadership changed"});
    then(plan, std::move(a));
  });
}

}  // namespace clusterkit
