#include "moves/copy_ledger.hpp"

#include "moves/tracked_fixture.hpp"

namespace clusterkit {
namespace {

// The ledger belongs to node 2, whose program is `hook_`.
class CopyLedgerTest : public TrackedFixture {
 protected:
  void follow() { ledger_.onState(state(), events_); }
  void beginCopy() {
    bootstrapTracked(2, owners({1}));
    beginMove(owners({2}));
    follow();
  }
  void handleAllEvents() { hook_.handled = EventSeq(state().nextEvent.value - 1); }
  std::optional<ReportCopies> next() { return ledger_.next(state(), {&hook_, 1}, clock_); }
  ReportCopies nextReport() { return next().value_or(ReportCopies()); }

  CopyLedger ledger_{NodeRun{member(2), 1}};
  FailedCalls failed_;
  HookRun hook_{.hook = "hook", .run = "a", .handled = {}, .missed = {}, .failed = &failed_};
  MonotonicTime clock_{1h};
};

TEST_F(CopyLedgerTest, ReportsACopyFromTheReturnOfItsHookUntilTheStateShowsIt) {
  beginCopy();
  EXPECT_FALSE(next());
  handleAllEvents();
  EXPECT_EQ(nextReport().copied.at(0).order, orderOf(2));
  must(nextReport());
  follow();
  EXPECT_FALSE(next());
}

TEST_F(CopyLedgerTest, WaitsForTheSlowestRunAndForCallsWithoutAnEvent) {
  beginCopy();
  const HookRun slow = hook_;
  handleAllEvents();
  EXPECT_FALSE(ledger_.next(state(), std::vector{hook_, slow}, clock_));
  hook_.isBusy = true;
  EXPECT_FALSE(next());
}

TEST_F(CopyLedgerTest, ReportsAFailureAfterABackoffThatDoublesUpToItsLimit) {
  beginCopy();
  failed_.errors[kFirst] = "disk full";
  for (const Duration backoff : {1s, 2s, 4s, 8s, 16s, 30s, 30s}) {
    handleAllEvents();
    EXPECT_FALSE(next());
    clock_ += backoff - 1ms;
    EXPECT_FALSE(next());
    clock_ += 1ms;
    const ReportCopies report = nextReport();
    ASSERT_EQ(report.failed.size(), 1u);
    EXPECT_EQ(report.failed[0].error, "disk full");
    must(report);
    follow();
  }
}

TEST_F(CopyLedgerTest, CountsNoCopyAsFinishedWhileUnnamedPartitionsHaveFailed) {
  beginCopy();
  failed_.hasMore = true;
  handleAllEvents();
  EXPECT_TRUE(nextReport().copied.empty());
}

TEST_F(CopyLedgerTest, AsksForANewOrderWhenTheHookMayHaveMissedTheEvent) {
  beginCopy();
  handleAllEvents();
  hook_.missed = hook_.handled;
  EXPECT_EQ(nextReport().missed.size(), 1u);
  EXPECT_TRUE(nextReport().copied.empty());
}

TEST_F(CopyLedgerTest, AsksForANewOrderWhenTheNodeHasNotSeenTheEvent) {
  bootstrapTracked(2, owners({1}));
  beginMove(owners({2}));
  ledger_.onState(state(), {});
  handleAllEvents();
  EXPECT_EQ(nextReport().missed.size(), 1u);
}

TEST_F(CopyLedgerTest, ForgetsAFinishedCallWhenItsOrderIsReplaced) {
  beginCopy();
  handleAllEvents();
  ASSERT_TRUE(next());
  startProgram(1);
  follow();
  EXPECT_FALSE(next());
}

TEST_F(CopyLedgerTest, VerifiesAPrimaryOnlyByASignOfLifeFromAfterTheFailover) {
  bootstrapTracked(2, owners({1, 2}));
  killProgram(1);
  follow();
  hook_.seenAt = clock_ - 1ms;
  EXPECT_FALSE(next());
  hook_.seenAt = clock_ += 1ms;
  must(nextReport());
  EXPECT_TRUE(record()->earlier.empty());
}

TEST_F(CopyLedgerTest, AsksForAMergeWhenACallWithoutAnOrderHasFailed) {
  bootstrapTracked(2, owners({1, 2}));
  failed_.errors[kFirst] = "timeout";
  EXPECT_FALSE(next());
  clock_ += kMinCopyBackoff;
  must(nextReport());
  EXPECT_EQ(orders(), Lines{"node-2 from node-1"});
}

}  // namespace
}  // namespace clusterkit
