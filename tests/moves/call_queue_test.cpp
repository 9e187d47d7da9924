#include "events/programs/call_queue.hpp"

#include "moves/copy_ledger.hpp"
#include "moves/tracked_fixture.hpp"

namespace clusterkit {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

// Each node has the service "store" at the port with its number. `calls_` has the last response.
class CallQueueTest : public TrackedFixture {
 protected:
  void begin(int self, const Owners& first, std::uint32_t partitions = 1) {
    bootstrapTracked(4, first, partitions);
    for (int number = 1; number <= 4; ++number) declare(number, static_cast<std::uint32_t>(number));
    queue_.emplace(member(self), "store");
  }
  void declare(int number, std::uint32_t port) {
    NodeSpec spec = node(number).spec;
    spec.services = {{port != 0 ? "store" : "other", "", "host", port, {}, {}}};
    must(UpdateNode{spec});
  }
  // Returns for example "merge partition-0 from host:1".
  Lines exchange(CallsReport report = {}) {
    if (!report.mapIndex) report.mapIndex = state().appliedIndex;
    calls_ = queue_->exchange(state(), report, clock_);
    Lines lines;
    for (const ProgramCall& call : calls_)
      lines.push_back(call.kind == ProgramCall::Kind::Drop
                          ? "drop " + call.partition
                          : "merge " + call.partition + " from " + call.source);
    return lines;
  }
  Lines succeed() { return exchange({.finished = {{calls_.at(0).id}}}); }
  Lines fail() { return exchange({.finished = {{calls_.at(0).id, "disk full"}}}); }
  void moveTo(const Owners& target) {
    beginMove(target);
    finishCopies();
    awaitDrops();
  }
  void awaitDrops() {
    queue_->follow(state(), clock_);
    clock_ += kLateWriteDelay;
  }

  std::optional<CallQueue> queue_;
  std::vector<ProgramCall> calls_;
  MonotonicTime clock_{1h};
};

TEST_F(CallQueueTest, FinishesAnOrderOnlyAfterEachOfItsSources) {
  begin(3, owners({1, 2}));
  beginMove(owners({1, 3}));
  EXPECT_THAT(exchange(), ElementsAre("merge partition-0 from host:1"));
  const CallsReport repeated{.finished = {{calls_.at(0).id}}};
  EXPECT_THAT(exchange(repeated), ElementsAre("merge partition-0 from host:2"));
  EXPECT_THAT(exchange(repeated), ElementsAre("merge partition-0 from host:2"));
  EXPECT_THAT(queue_->results(), IsEmpty());
  EXPECT_THAT(succeed(), IsEmpty());
  EXPECT_EQ(queue_->results().at(kFirst).order, orderOf(3));
  EXPECT_FALSE(queue_->results().at(kFirst).error);
}

TEST_F(CallQueueTest, NamesTheSourceOfAFailureAndWaitsForANewOrder) {
  begin(3, owners({1, 2}));
  beginMove(owners({1, 3}));
  exchange();
  EXPECT_THAT(fail(), IsEmpty());
  EXPECT_EQ(queue_->results().at(kFirst).error, "cannot merge from node-1: disk full");
  failsToCopy(3, "disk full");
  EXPECT_THAT(exchange(), ElementsAre("merge partition-0 from host:1"));
  EXPECT_THAT(queue_->results(), IsEmpty());
}

TEST_F(CallQueueTest, FailsAnOrderWhoseSourceHasNoAddress) {
  begin(3, owners({1}));
  declare(1, 0);
  beginMove(owners({3}));
  EXPECT_THAT(exchange(), IsEmpty());
  EXPECT_THAT(queue_->results().at(kFirst).error.value_or(""), HasSubstr("node-1 has no address"));
}

TEST_F(CallQueueTest, CancelsAMergeWhoseSourceRestartsAndBeginsTheNextOnlyAfterItHasReturned) {
  begin(3, owners({1, 2}));
  beginMove(owners({1, 3}));
  exchange();
  const std::string outdated = calls_.at(0).id;
  startProgram(1);
  EXPECT_THAT(exchange({.running = {outdated}}), IsEmpty());
  EXPECT_THAT(exchange({.finished = {{outdated}}}), ElementsAre("merge partition-0 from host:2"));
  EXPECT_THAT(queue_->results(), IsEmpty());
}

TEST_F(CallQueueTest, LimitsTheCallsAndLetsOthersPassASlowOne) {
  begin(2, owners({1, 2}), 20);
  startProgram(2);
  EXPECT_THAT(exchange(), SizeIs(kMaxRunningCalls));
  CallsReport report{.running = {calls_.at(0).id, "a canceled call"}};
  for (const ProgramCall& call : std::span(calls_).subspan(1)) report.finished.push_back({call.id});
  EXPECT_THAT(exchange(report), SizeIs(kMaxRunningCalls - 1));
  EXPECT_EQ(calls_.at(0).id, report.running[0]);

  CopyLedger ledger(NodeRun{member(2), 1});
  ledger.onState(state(), events_);
  const FailedCalls none;
  HookRun run{.hook = "hook", .run = "a", .handled = kAllEvents, .missed = {}, .failed = &none};
  run.results = &queue_->results();
  EXPECT_THAT(ledger.next(state(), {&run, 1}, clock_).value_or(ReportCopies()).copied,
              SizeIs(kMaxRunningCalls - 1));
}

TEST_F(CallQueueTest, DropsOnlyAfterTheReleaseAndUnderAMapThatShowsIt) {
  begin(1, owners({1}));
  beginMove(owners({2}));
  catchUp(2);
  EXPECT_THAT(exchange(), IsEmpty());
  const LogIndex before = state().appliedIndex;
  finishCopies();
  EXPECT_THAT(exchange(), IsEmpty()) << "late writes may still arrive";
  awaitDrops();
  EXPECT_THAT(exchange({.mapIndex = before}), IsEmpty());
  EXPECT_THAT(exchange(), ElementsAre("drop partition-0"));
  EXPECT_THAT(succeed(), IsEmpty());
  EXPECT_EQ(queue_->pending(), 0u);
}

TEST_F(CallQueueTest, RepeatsAFailedDropWithABackoff) {
  begin(1, owners({1}));
  moveTo(owners({2}));
  exchange();
  for (const Duration backoff : {1s, 2s, 4s}) {
    EXPECT_THAT(fail(), IsEmpty());
    EXPECT_EQ(queue_->failedDrops().errors.at(kFirst), "cannot drop it: disk full");
    clock_ += backoff - 1ms;
    EXPECT_THAT(exchange(), IsEmpty());
    clock_ += 1ms;
    EXPECT_THAT(exchange(), ElementsAre("drop partition-0"));
  }
  succeed();
  EXPECT_THAT(queue_->failedDrops().errors, IsEmpty());
}

TEST_F(CallQueueTest, CancelsADropWhenThePartitionReturns) {
  begin(1, owners({1}));
  moveTo(owners({2}));
  exchange();
  const std::string drop = calls_.at(0).id;
  beginMove(owners({1}));
  EXPECT_THAT(exchange({.running = {drop}}), IsEmpty());
  EXPECT_THAT(exchange(), ElementsAre("merge partition-0 from host:2"));
  finishCopies();
  queue_.emplace(member(1), "store");  // A new run finds the old release in the history.
  awaitDrops();
  EXPECT_THAT(exchange(), IsEmpty());
}

TEST_F(CallQueueTest, CancelsADropWhenThePartitionReturnsAfterTheLossOfItsOwners) {
  begin(1, owners({1}));
  moveTo(owners({2}));
  exchange();
  const std::string drop = calls_.at(0).id;
  nodeFails(2);
  removeNode(2);
  beginMove(owners({1}));
  ASSERT_EQ(summary(), "listed 1");
  EXPECT_THAT(exchange({.running = {drop}}), IsEmpty());
  EXPECT_THAT(exchange(), IsEmpty());
}

TEST_F(CallQueueTest, NamesARemedyThatEndsTheWaitForASourceWithoutTheProgram) {
  bootstrap(2, owners({1}));
  declare(1, 1);
  must(hooksOf(2, {withCallbacks("store", 1)}));
  queue_.emplace(member(2), "store");
  beginMove(owners({2}));
  exchange();
  fail();
  EXPECT_THAT(queue_->results().at(kFirst).error.value_or(""), HasSubstr("promote --all --lose-writes"));
  must(GiveUpWaiting{kFirst, true});
  finishCopies();
  EXPECT_EQ(summary(), "listed 2");
}

TEST_F(CallQueueTest, KeepsAReleasedPartitionWhileItsOwnersAreDown) {
  begin(1, owners({1}));
  moveTo(owners({2}));
  killProgram(2);
  EXPECT_THAT(exchange(), IsEmpty());
  startProgram(2);
  clock_ += kMinCopyBackoff;
  EXPECT_THAT(exchange(), ElementsAre("drop partition-0"));
}

TEST_F(CallQueueTest, IgnoresAReleaseFromBeforeTheTracking) {
  bootstrap(2, owners({1}));
  beginMove(owners({2}));
  ASSERT_THAT(released_, ElementsAre("node-1"));
  startProgram(1);
  startProgram(2);
  ASSERT_TRUE(state().tracksCopies);
  queue_.emplace(member(1), "store");
  awaitDrops();
  EXPECT_THAT(exchange(), IsEmpty());
}

TEST_F(CallQueueTest, IgnoresAReleaseFromBeforeARestore) {
  begin(1, owners({1}));
  moveTo(owners({2}));
  EXPECT_THAT(exchange(), ElementsAre("drop partition-0"));
  RecoverCluster restore{state().facts->id, ClusterId(state().facts->id.value + (1u << 16)), member(1)};
  restore.keepsNodes = true;
  must(restore);
  awaitDrops();
  EXPECT_THAT(exchange(), IsEmpty());
}

}  // namespace
}  // namespace clusterkit
