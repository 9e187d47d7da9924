// Tests the parts of a hook sink, each without the sink.
#include <gtest/gtest.h>

#include "events/crashes/crash_hold.hpp"
#include "events/cursor_saves.hpp"
#include "events/leader_watch.hpp"
#include "events/notice_queue.hpp"
#include "events/sink_statistics.hpp"

namespace clusterkit::test {
namespace {

TEST(CursorSaves, CoversOnlyTheDeliveriesBeforeASuccessfulSave) {
  CursorSaves saves;
  saves.addDelivery();
  EXPECT_TRUE(saves.finish(saves.begin({}).save, false));
  EXPECT_EQ(saves.unsaved(), 1U);
  const auto request = saves.begin({});
  saves.addDelivery();
  saves.addDelivery();
  EXPECT_TRUE(saves.finish(request.save, true));
  EXPECT_EQ(saves.unsaved(), 2U);
  EXPECT_EQ(saves.generation(), 0U);
}

TEST(CursorSaves, SavesWaitingControlsAsOneGeneration) {
  CursorSaves saves;
  for (const char* by : {"ann", "bob"}) saves.addControl(by, [](const Result<SinkStatus>&) {});
  const auto request = saves.begin({});
  EXPECT_EQ(request.by, "ann, bob");
  EXPECT_EQ(request.waiters.size(), 2U);
  EXPECT_EQ(saves.generation(), 0U);
  EXPECT_EQ(saves.newestGeneration(), 1U);
  saves.finish(request.save, true);
  EXPECT_EQ(saves.generation(), 1U);
}

TEST(CursorSaves, IgnoresASaveThatBeganBeforeAReset) {
  CursorSaves saves;
  const auto request = saves.begin({});
  saves.addControl("ann", [](const Result<SinkStatus>&) {});
  EXPECT_EQ(saves.reset({EventSeq(9), {}, false, 4}).size(), 1U);
  EXPECT_TRUE(saves.saving());
  EXPECT_FALSE(saves.finish(request.save, true));
  EXPECT_EQ(saves.generation(), 4U);
}

TEST(CursorSaves, DoesNotNameAnOperatorWhoseChangeWasLost) {
  CursorSaves saves;
  saves.addControl("ann", [](const Result<SinkStatus>&) {});
  EXPECT_EQ(saves.reset({}).size(), 1U);
  saves.addControl("bob", [](const Result<SinkStatus>&) {});
  EXPECT_EQ(saves.begin({}).by, "bob");
}

TEST(SinkStatistics, EndsASeriesOfFailuresOnlyWithAScheduledEvent) {
  NoMetrics metrics;
  SinkStatistics statistics(metrics, "audit");
  statistics.addRetry();
  statistics.addGivenUp();
  statistics.addResentLetter();
  EXPECT_EQ(statistics.failuresInARow(), 2U);
  statistics.addDelivered(3);
  EXPECT_EQ(statistics.failuresInARow(), 0U);
  EXPECT_EQ(statistics.delivered(), 4U);
}

TEST(SinkStatistics, CountsAGapOnceWhenItIsOfferedAgain) {
  NoMetrics metrics;
  SinkStatistics statistics(metrics, "audit");
  const auto event = std::make_shared<ClusterEvent>();
  event->body = Gap{EventSeq(3), EventSeq(7)};
  EXPECT_TRUE(statistics.addIfNewGap(event, {}) != nullptr);
  EXPECT_TRUE(statistics.addIfNewGap(event, {}) == nullptr);
  SinkStatus status;
  statistics.fill(status, {});
  EXPECT_EQ(status.gapsTotal, 1U);
  EXPECT_EQ(status.recentGapEvents, 5U);
}

std::shared_ptr<const FlatEvent> noticeOfType(const char* type) {
  auto event = std::make_shared<FlatEvent>();
  event->type = type;
  return event;
}

TEST(NoticeQueue, KeepsTheFirstAndTheNewestNoticeWhenFull) {
  NoticeQueue queue;
  const auto first = noticeOfType(kQuorumLost), newest = noticeOfType(kQuorumLost);
  queue.add(first);
  for (std::size_t i = 1; i < NoticeQueue::kMaxNotices; ++i) queue.add(noticeOfType(kQuorumLost));
  queue.add(newest);
  EXPECT_TRUE(queue.front().event == first);
  queue.pop();
  EXPECT_TRUE(queue.front().event == newest);
}

TEST(NoticeQueue, RetriesANoticeUntilItIsSkipped) {
  NoticeQueue queue;
  queue.add(noticeOfType(kSinkStart));
  const SinkAnswer busy{Status::Retry, "busy", {}};
  EXPECT_FALSE(queue.skipRetried());
  EXPECT_TRUE(queue.fail(busy, {}, {}));
  EXPECT_TRUE(queue.front().notBefore > MonotonicTime());
  EXPECT_TRUE(queue.skipRetried());
  EXPECT_FALSE(queue.fail(busy, {}, {}));
}

TEST(LeaderWatch, ReportsEachStallOnce) {
  LeaderWatch watch;
  for (const EventSeq position : {EventSeq(), EventSeq(5)}) {
    EXPECT_FALSE(watch.sample(position));
    EXPECT_TRUE(watch.sample(position));
    EXPECT_FALSE(watch.sample(position));
  }
  EXPECT_FALSE(watch.sample(std::nullopt));
  EXPECT_FALSE(watch.sample(std::nullopt));
}

TEST(CrashHold, DoesNotHoldAgainAtASkippedEvent) {
  CrashHold hold;
  CrashHold::Verdict verdict;
  verdict.seq = EventSeq(5);
  EXPECT_TRUE(hold.update(verdict));
  EXPECT_FALSE(hold.update(verdict));
  EXPECT_TRUE(hold.active());
  hold.skip();
  hold.update(verdict);
  EXPECT_FALSE(hold.active());
  hold.forgetSkipped();
  EXPECT_TRUE(hold.update(verdict));
}

}  // namespace
}  // namespace clusterkit::test
