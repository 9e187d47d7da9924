// What follows a delivery, for each kind of response and each situation of the sink.
#include "events/after_delivery.hpp"

#include <gtest/gtest.h>

namespace clusterkit {
namespace {

TEST(AfterDelivery, IsDecidedByTheResponseAndTheSituationOfTheSink) {
  using enum AfterDelivery::Action;
  using enum AfterDelivery::Suspicion;
  const auto response = [](Status status, SinkAnswer::Death death = SinkAnswer::Death::None) {
    return SinkAnswer{status, {}, {}, death};
  };
  const SinkAnswer ok = response(Status::Ok), busy = response(Status::Again),
                   failed = response(Status::Retry), timedOut = response(Status::Timeout),
                   refused = response(Status::Invalid),
                   diedAlone = response(Status::Retry, SinkAnswer::Death::Alone),
                   diedWithOthers = response(Status::Retry, SinkAnswer::Death::Shared);
  const auto optionalGap = [](AfterDelivery::Action action) {
    return AfterDelivery{.action = action, .suspicion = Dismiss, .isOptionalGap = true};
  };
  const auto lethal = [](AfterDelivery::Action action) {
    return AfterDelivery{.action = action, .suspicion = Blame, .isLethal = true};
  };
  const struct {
    const char* situation;
    SinkAnswer answer;
    DeliveryFacts facts;
    AfterDelivery expected;
  } rows[] = {
      {"a success", ok, {}, {Finish, Dismiss}},
      {"a success during a stop", ok, {.sinkRuns = false}, {Finish, Dismiss}},
      {"a success despite a skip", ok, {.skippedByOperator = true}, {Finish, Dismiss}},
      {"a failure", failed, {}, {Retry, Dismiss}},
      {"a timeout", timedOut, {.attempt = 100}, {Retry, Dismiss}},
      {"a refusal", refused, {}, {GiveUp, Dismiss}},
      {"a failure after a skip", failed, {.skippedByOperator = true}, {GiveUp, Dismiss}},
      {"a busy sink", busy, {}, {PutBack, Unchanged}},

      {"a refusal during a stop", refused, {.sinkRuns = false}, {LeaveForNextRun, Dismiss}},
      {"a death during a stop", diedAlone, {.earlierDeaths = 2, .sinkRuns = false}, {LeaveForNextRun}},

      {"a shared death", diedWithOthers, {.earlierDeaths = 2}, {PutBack, Add}},
      {"a second death", diedAlone, {.earlierDeaths = 1}, {Retry, Blame}},
      {"a third death", diedAlone, {.earlierDeaths = 2}, lethal(GiveUp)},
      {"a failure after two deaths", failed, {.earlierDeaths = 2}, {Retry, Dismiss}},

      {"a failed order", failed, {.isTrackedOrder = true}, {PassOrder, Dismiss}},
      {"a refused order", refused, {.isTrackedOrder = true}, {PassOrder, Dismiss}},
      {"a lethal order", diedAlone, {.earlierDeaths = 2, .isTrackedOrder = true}, lethal(PassOrder)},
      {"an order to a busy sink", busy, {.isTrackedOrder = true}, {PutBack, Unchanged}},

      {"a first death at a gap", diedAlone, {.isRejoinGap = true}, {Retry, Blame}},
      {"a second death at a gap", diedAlone, {.earlierDeaths = 1, .isRejoinGap = true}, lethal(GiveUp)},
      {"a gap that the hook wants", failed, {.attempt = 9, .isRejoinGap = true}, {Retry, Dismiss}},
      {"an unwanted gap, at first",
       failed,
       {.attempt = 2, .isRejoinGap = true, .filterOmitsGaps = true},
       optionalGap(Retry)},
      {"an unwanted gap, later",
       failed,
       {.attempt = 3, .isRejoinGap = true, .filterOmitsGaps = true},
       optionalGap(PostponeGap)},
      {"a postponed gap", failed, {.isRejoinGap = true, .hasPostponedGap = true}, optionalGap(PostponeGap)},
      {"an event after a postponed gap",
       failed,
       {.attempt = 3, .filterOmitsGaps = true, .hasPostponedGap = true},
       {Retry, Dismiss}},
  };
  for (const auto& row : rows)
    EXPECT_EQ(decideAfterDelivery(row.answer, row.facts), row.expected) << row.situation;
}

}  // namespace
}  // namespace clusterkit
