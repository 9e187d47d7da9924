#include "events/after_delivery.hpp"

#include "events/crashes/suspects.hpp"

namespace clusterkit {
namespace {

// The gap of a rejoin keeps its place for this many attempts, so that a brief failure changes no order.
constexpr std::uint32_t kAttemptsOfGapInOrder = 3;
// `clusterkit check` fails at the third restart, which the gap of a rejoin must not cause.
constexpr std::uint32_t kMaxDeathsAtRejoinGap = 2;

}  // namespace

AfterDelivery decideAfterDelivery(const SinkAnswer& answer, const DeliveryFacts& facts) {
  using enum AfterDelivery::Action;
  using enum AfterDelivery::Suspicion;
  using Death = SinkAnswer::Death;
  const bool busy = answer.status == Status::Again;
  const auto unblamed = answer.death == Death::None && !busy ? Dismiss : Unchanged;
  if (answer.status == Status::Ok) return {Finish, unblamed};
  // A stop or a loss of the leadership may have caused the failure.
  if (!facts.sinkRuns) return {LeaveForNextRun, unblamed};
  // Another event may have ended the process.
  if (answer.death == Death::Shared) return {PutBack, Add};
  if (busy) return {PutBack, Unchanged};

  // From here on, the attempt has failed because of this event.
  const bool died = answer.death == Death::Alone;
  const auto suspicion = died ? Blame : Dismiss;
  const std::uint32_t maxDeaths = facts.isRejoinGap ? kMaxDeathsAtRejoinGap : Suspects::kMaxDeaths;
  const bool lethal = died && facts.earlierDeaths + 1 >= maxDeaths;
  // The cluster gives the order again, so even a hopeless one must not become a dead letter.
  if (facts.isTrackedOrder) return {PassOrder, suspicion, lethal};
  if (lethal || !answer.mayRetry() || facts.skippedByOperator) return {GiveUp, suspicion, lethal};
  // A hook whose filter omits gaps may be unable to handle one, so that of a rejoin must not stall it.
  // A gap that is already postponed stays so when the filter changes, because the cursor has passed it.
  const bool optionalGap = facts.isRejoinGap && (facts.filterOmitsGaps || facts.hasPostponedGap);
  const bool postpones = optionalGap && (facts.attempt >= kAttemptsOfGapInOrder || facts.hasPostponedGap);
  return {.action = postpones ? PostponeGap : Retry, .suspicion = suspicion, .isOptionalGap = optionalGap};
}

}  // namespace clusterkit
