// What other nodes ask of the leader: who carries each request out, and rebalances by hand.
#include "controller/leader_duties.hpp"

#include <utility>

namespace clusterkit {
namespace {

constexpr std::size_t kMaxWaiting = 64;  // for one rebalance by hand

}  // namespace

void LeaderDuties::handle(const Duty& duty, MonotonicTime deadline, DutyAnswer answer) {
  if (!controller_.leads()) {
    parts_.loop.post([a = std::move(answer)]() mutable {
      a(Failure{Status::Unavailable, "the leader has just been elected"});
    });
    return;
  }
  if (const auto* join = std::get_if<JoinDuty>(&duty))
    admission_.join(*join, deadline, std::move(answer));
  else if (const auto* announcement = std::get_if<AnnounceDuty>(&duty))
    admission_.announce(*announcement, deadline, std::move(answer));
  else if (const auto* removal = std::get_if<RemoveDuty>(&duty))
    admission_.remove(*removal, deadline, std::move(answer));
  else if (const auto* transfer = std::get_if<TransferDuty>(&duty))
    admission_.transfer(*transfer, std::move(answer));
  else if (const auto* rebalance = std::get_if<RebalanceDuty>(&duty))
    startRebalance(*rebalance, std::move(answer));
  else if (const auto* finish = std::get_if<FinishUpgradeDuty>(&duty))
    admission_.finishUpgrade(*finish, deadline, std::move(answer));
  else if (const auto* renewal = std::get_if<RenewSessionDuty>(&duty))
    sessions_.renew(*renewal, deadline, std::move(answer));
  else if (const auto* lock = std::get_if<AcquireLockDuty>(&duty))
    sessions_.acquire(*lock, deadline, std::move(answer));
  else if (const auto* worker = std::get_if<RenewWorkerDuty>(&duty))
    groups_->renew(*worker, deadline, std::move(answer));
  else if (const auto* loads = std::get_if<GroupLoadsDuty>(&duty))
    groups_->tellLoads(*loads, std::move(answer));
  else
    preview(std::move(answer));
}

void LeaderDuties::noLeaderFor(const Duty& duty) {
  if (const auto* join = std::get_if<JoinDuty>(&duty)) admission_.tryMoved(*join);
}

void LeaderDuties::startRebalance(const RebalanceDuty& duty, DutyAnswer answer) {
  const ClusterState& state = parts_.coordinator.current();
  std::optional<Idempotency> key = idempotencyOf(duty, "rebalance");
  const bool sameAsPlanned =
      manual_ && key && manual_->request.idempotency && manual_->request.idempotency->key == key->key;
  std::optional<Result<DutyResult>> known;
  if (auto outcome = key ? outcomeOfRepeated(state, *key) : std::nullopt)
    known = dutyResultOf(WriteResult{WriteResult::Fate::Applied, *outcome, {}, {}}, state.facts->id);
  else if (sameAsPlanned && manual_->waiting.size() >= kMaxWaiting)
    known = Failure{Status::Unavailable, "too many wait for this rebalance"};
  else if (manual_ && !sameAsPlanned)
    known = Failure{Status::Conflict, "a rebalance by hand is being planned"};
  else if (!manual_ && state.rebalance)
    known = Failure{Status::Conflict, "a rebalance is in progress"};
  else if (!manual_ && controller_.dryRun(now()).empty())
    known = Failure{Status::Conflict, "nothing to move"};
  if (known) {
    parts_.loop.post([a = std::move(answer), r = *std::move(known)]() mutable { a(std::move(r)); });
    return;
  }
  if (!manual_) {
    manual_.emplace(ManualRebalance{{std::move(key), duty.by}, parts_.loop.now() + kProposalLimit, {}, {}});
    controller_.requestRebalance();
    wake();
  }
  manual_->waiting.push_back(std::move(answer));
}

void LeaderDuties::endManual(const Result<DutyResult>& result) {
  if (!manual_) return;
  std::vector<DutyAnswer> waiting = std::move(manual_->waiting);
  manual_.reset();
  for (DutyAnswer& answer : waiting) answer(result);
}

void LeaderDuties::preview(DutyAnswer answer) {
  const RebalancePlan plan = controller_.dryRun(now());
  DutyResult result;
  result.moves = plan.moves;
  parts_.loop.post([a = std::move(answer), r = std::move(result)]() mutable { a(std::move(r)); });
}

}  // namespace clusterkit
