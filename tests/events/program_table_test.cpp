// Tests what a node makes of the reports of programs, and of the exceptions of an embedding program's hooks.
#include "events/programs/program_table.hpp"

#include <gmock/gmock.h>

#include "cluster/apply/state_fixture.hpp"
#include "events/programs/hook_failures.hpp"

namespace clusterkit {
namespace {

// Node 1 owns all four partitions, and node 2 has joined.
class ReportingPrograms : public StateFixture {
 protected:
  using Admission = ProgramTable::Admission;
  using Names = std::vector<std::string>;

  void SetUp() override {
    create();
    addActive(2);
  }
  EventSeq newest() const { return EventSeq(state().nextEvent.value - 1); }
  Names pass(Duration span) { return table_.expire(time_ += span); }
  Admission report(ProgramReport report) { return table_.report(std::move(report), time_); }
  SinkProgress progress() { return table_.progress(state(), MemberId(1), time_).at(0); }
  ProgramStatus status() { return table_.statuses(state(), MemberId(1), time_).at(0); }

  ProgramTable table_;
  MonotonicTime time_ = MonotonicTime() + 1h;
};

TEST_F(ReportingPrograms, OnlyAnUnhandledPartitionChangeHoldsThePosition) {
  const EventSeq handled = newest();
  EXPECT_EQ(report({"store", "1", handled}), Admission::Connected);
  ASSERT_TRUE(run(SetValue{"key", "value", {}}).applied());
  EXPECT_TRUE(progress().idle);
  EXPECT_EQ(progress().delivered, newest());
  assign({{PartitionId(0), owners({1, 2})}});
  EXPECT_FALSE(progress().idle);
  EXPECT_EQ(progress().delivered.value, handled.value + 2) << "the value and the start of the rebalance";
  EXPECT_EQ(progress().name, "(program store)");
  EXPECT_EQ(report({"store", "1", newest()}), Admission::Known);
  EXPECT_TRUE(progress().idle);
  report({"store", "1", handled});
  EXPECT_FALSE(progress().idle) << "a position may go back";
  report({"store", "1", EventSeq(~std::uint64_t{0})});
  EXPECT_EQ(progress().delivered, newest()) << "a program may read from a node that is ahead";
}

TEST_F(ReportingPrograms, SlowestRunSetsThePaceUntilItsLeaseEnds) {
  report({"store", "old", {}, 3, {{"partition-1"}, 1}});
  pass(kProgramLease - 1ms);
  report({"store", "new", newest(), 4, {{"partition-1", "partition-2"}, 20}});
  EXPECT_EQ(progress().pendingCalls, 7U);
  EXPECT_EQ(progress().reportAge, kProgramLease - 1ms);
  EXPECT_EQ(status().failed.count, 20U);
  EXPECT_EQ(status().failed.named.size(), 2U);
  EXPECT_GT(status().lag, 0U);
  EXPECT_EQ(pass(1ms), Names());
  EXPECT_EQ(progress().pendingCalls, 4U);
  EXPECT_EQ(status().lag, 0U);
}

TEST_F(ReportingPrograms, ACrashLoopIsStuckUntilARunMakesAllItsCalls) {
  for (const char* run : {"1", "2", "3"}) {
    report({"store", run, newest(), 64});
    report({"store", run, newest(), 61});
    EXPECT_EQ(status().state, ProgramState::Running);
    pass(kProgramLease);
  }
  report({"store", "4", newest(), 64});
  EXPECT_EQ(status().state, ProgramState::Stuck);
  report({"store", "4", newest()});
  EXPECT_EQ(status().state, ProgramState::Running);
}

TEST_F(ReportingPrograms, HeartbeatsAreNoProgress) {
  report({"store", "1", newest(), 2});
  const std::uint64_t before = progress().acknowledged;
  for (Duration passed{}; passed < kSinkStallTimeout; passed += 1s) {
    EXPECT_EQ(status().state, ProgramState::Running);
    pass(1s);
    report({"store", "1", newest(), 2});
  }
  EXPECT_EQ(status().state, ProgramState::Stuck);
  EXPECT_EQ(progress().acknowledged, before);
  report({"store", "1", newest(), 1});
  EXPECT_EQ(status().state, ProgramState::Running);
  EXPECT_GT(progress().acknowledged, before);
}

TEST_F(ReportingPrograms, ProgramThatGoesDownNeedsNothingAndIsAwaitedForABoundedTime) {
  report({"store", "1", {}, 2});
  EXPECT_EQ(pass(kProgramLease), Names{"store"});
  EXPECT_TRUE(progress().awaited && progress().inactive && progress().idle && progress().copiesNothing);
  EXPECT_EQ(progress().delivered, newest());
  EXPECT_EQ(progress().pendingCalls, 0U);
  pass(kProgramReturnTimeout);
  EXPECT_TRUE(table_.statuses(state(), MemberId(1), time_).empty());
  EXPECT_TRUE(progress().inactive && !progress().awaited);
  EXPECT_EQ(table_.names(), Names{"store"}) << "it may have been stopped long before its machine";
}

TEST_F(ReportingPrograms, ProgramOfTheLastRunIsForgottenUnlessItReturns) {
  table_.await("retired", time_);
  table_.await("store", time_);
  EXPECT_EQ(status().state, ProgramState::Down);
  EXPECT_EQ(report({"store", "1", newest()}), Admission::Connected);
  EXPECT_FALSE(table_.end("store", "unknown", time_));
  EXPECT_TRUE(table_.end("store", "1", time_));
  pass(kProgramReturnTimeout);
  EXPECT_EQ(table_.names(), Names{"store"});
}

TEST_F(ReportingPrograms, RunsAreLimitedAndNamesThatAreDownMakeRoom) {
  for (std::size_t i = 0; i < kMaxPrograms; ++i) EXPECT_EQ(report({std::to_string(i)}), Admission::Connected);
  EXPECT_EQ(report({"another"}), Admission::TooMany);
  EXPECT_EQ(report({"0", "second"}), Admission::TooMany);
  EXPECT_EQ(report({"0"}), Admission::Known);
  table_.end("7", "", time_);
  EXPECT_EQ(report({"another"}), Admission::Connected);
  EXPECT_THAT(table_.names(),
              testing::AllOf(testing::SizeIs(kMaxPrograms), testing::Not(testing::Contains("7"))));
}

TEST_F(ReportingPrograms, FailedCopyIsForgivenOnlyByACopyOrTheLossOfThePartition) {
  const auto orderFor = [](const char* node) {
    PartitionChange change;
    change.copyToNode = node;
    return change;
  };
  HookFailures failures("node-1");
  failures.onFailure(orderFor("node-2"), "thrown");
  EXPECT_EQ(failures.list().named, Names{"partition-0"});
  failures.onSuccess(orderFor("node-2"), state());
  EXPECT_EQ(failures.list().count, 0U);

  failures.onFailure(orderFor("node-1"), "thrown");
  failures.onFailure(orderFor("node-2"), "thrown");
  failures.onSuccess(orderFor("node-2"), state());
  EXPECT_EQ(failures.list().count, 1U);
  failures.onSuccess(orderFor("node-1"), state());
  EXPECT_EQ(failures.list().count, 0U);

  failures.onFailure(orderFor("node-1"), "thrown");
  assign({{PartitionId(0), owners({2})}});
  failures.onSuccess(orderFor("node-2"), state());
  EXPECT_EQ(failures.list().count, 0U);
}

}  // namespace
}  // namespace clusterkit
