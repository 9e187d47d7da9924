// The gap of a rejoin stalls no hook that cannot handle it, and reaches a receiver that was only down.
#include "cluster/fields/big_endian_key.hpp"
#include "hook_sink_fixture.hpp"

namespace clusterkit::test {
namespace {

using testing::ElementsAre;

// The parameters are the concurrency and the size of a batch.
class RejoinGap : public HookSinkTest, public testing::WithParamInterface<std::pair<unsigned, unsigned>> {
 protected:
  static constexpr std::uint64_t kGap = 2;  // It stands for the events 1 and 2, and the join is event 3.

  RejoinGap() {
    rules_.delivery.concurrency = GetParam().first;
    batch_ = GetParam().second;
    rules_.delivery.types = {"partition_change"};
    initial_ = SinkCursor();
    gapOwed_ = true;
    history_.partition(1);
    history_.partition(2);
    const auto join = findEvent(history_.state, history_.joined(kBoot));
    history_.state.nodesByMember.set(BigEndianKey(MemberId(1)), std::get<NodeJoin>(join->body).node, 0);
  }
  // Responds to every delivery for this long, and notes the first event of each that has succeeded.
  void serveFor(Duration time) {
    for (const MonotonicTime end = loop_.now() + time; loop_.now() < end; scheduler_.runFor(100ms))
      for (int turn = 0; turn < 100 && !port_->open.empty(); ++turn) {
        const std::uint64_t seq = port_->open.front().seq;
        const SinkAnswer response = seq == kGap ? toGap_ : toEvents_;
        if (response.status == Status::Ok) accepted_.push_back(seq);
        port_->answer(response);
      }
  }
  void addEvent() {
    history_.partition(3);
    tell();
  }
  void restart() {
    initial_ = cursors_->stored;
    gapOwed_ = cursors_->gapOwed;
    start();
  }

  const SinkAnswer failure_{Status::Retry, "exit code 1"};
  SinkAnswer toGap_ = failure_, toEvents_;
  std::vector<std::uint64_t> accepted_;
};

TEST_P(RejoinGap, IsRetriedBesideTheLaterEventsUntilItSucceeds) {
  start();
  serveFor(10min);
  EXPECT_EQ(sink_->status().attempts, 0U) << "check would fail";
  EXPECT_EQ(sink_->status().delivered, sink_->status().newest);
  EXPECT_FALSE(sink_->progress()->copiesNothing);
  addEvent();
  serveFor(100ms);
  EXPECT_THAT(accepted_, ElementsAre(4));
  serveFor(20min);
  EXPECT_EQ(sink_->status().attempts, 0U) << "check would fail";
  EXPECT_FALSE(sink_->progress()->copiesNothing);
  toGap_ = {};
  serveFor(2min);
  EXPECT_THAT(accepted_, ElementsAre(4, kGap));
  EXPECT_FALSE(cursors_->gapOwed);
  EXPECT_EQ(sink_->status().deadLettersTotal + sink_->status().gapsTotal, 0U);
}

TEST_P(RejoinGap, ArrivesFirstAfterALongOutageWithARestart) {
  toEvents_ = failure_;
  start();
  addEvent();
  serveFor(10min);
  sink_->resume([](const Result<SinkStatus>&) {});  // This saves the cursor beyond the gap.
  ASSERT_EQ(cursors_->stored->delivered, EventSeq(3));
  restart();
  serveFor(10min);
  toGap_ = toEvents_ = {};
  serveFor(2min);
  EXPECT_THAT(accepted_, ElementsAre(kGap, 4));
  EXPECT_EQ(port_->gaps.back().from, EventSeq(1));
  EXPECT_FALSE(cursors_->gapOwed);
}

TEST_P(RejoinGap, StaysPostponedWithItsBackoffWhenTheFilterChanges) {
  start();
  serveFor(1min);
  sink_->resume([](const Result<SinkStatus>&) {});  // This saves the cursor beyond the gap.
  rules_.delivery.types.insert("gap");
  restart();
  addEvent();
  serveFor(1min);
  EXPECT_THAT(accepted_, ElementsAre(4));
  EXPECT_LT(port_->gaps.size(), 20U);
}

TEST_P(RejoinGap, KeepsItsPlaceWhenItFailsTwice) {
  rules_.delivery.concurrency = 1;  // With more, a gap is not ordered with the events of a partition.
  start();
  addEvent();
  for (int turn = 0; turn < 100 && port_->gaps.size() < 2; ++turn) serveFor(100ms);
  serveFor(100ms);
  ASSERT_EQ(port_->gaps.size(), 2U);
  toGap_ = {};
  serveFor(1min);
  EXPECT_THAT(accepted_, ElementsAre(kGap, 4));
}

TEST_P(RejoinGap, ArrivesAfterAnOutageWithoutLaterEvents) {
  start();
  serveFor(10min);
  toGap_ = {};
  serveFor(2min);
  EXPECT_THAT(accepted_, ElementsAre(kGap));
}

TEST_P(RejoinGap, DelaysLaterEventsOnlyForThePauseThatTheReceiverAsksFor) {
  toGap_.retryAfter = 10s;
  start();
  serveFor(21s);  // The third failure postpones the gap.
  addEvent();
  serveFor(8s);
  EXPECT_THAT(accepted_, ElementsAre());
  serveFor(2s);
  EXPECT_THAT(accepted_, ElementsAre(4));
}

TEST_P(RejoinGap, IsGivenUpWhenTheSinksProcessHasDiedAtItTwice) {
  toGap_.death = SinkAnswer::Death::Alone;
  start();
  serveFor(1min);
  EXPECT_THAT(port_->seen, ElementsAre(kGap, kGap));
}

TEST_P(RejoinGap, IsRetriedWithoutLimitWhenTheFilterNamesGaps) {
  rules_.delivery.types.insert("gap");
  start();
  addEvent();
  serveFor(20min);
  EXPECT_EQ(sink_->status().delivered, EventSeq());
  EXPECT_GT(sink_->status().attempts, 20U);
}

TEST_P(RejoinGap, KeepsItsPlaceWhenTheSinkHasNoFilter) {
  rules_.delivery.types.clear();
  start();
  serveFor(20min);
  EXPECT_EQ(sink_->status().delivered, EventSeq());
}

TEST_P(RejoinGap, DoesNotChangeTheRetriesOfAGapForLostEvents) {
  gapOwed_ = false;
  history_.state.events.dropOldest();
  history_.state.events.dropOldest();
  start();
  addEvent();
  serveFor(20min);
  EXPECT_EQ(sink_->status().delivered, EventSeq());
  EXPECT_EQ(sink_->status().gapsTotal, 1U);
}

INSTANTIATE_TEST_SUITE_P(Sinks, RejoinGap,
                         testing::Values(std::pair(1U, 1U), std::pair(1U, 8U), std::pair(4U, 1U)));

}  // namespace
}  // namespace clusterkit::test
