// Tests that large commands and batches are applied off the node loop, with the same result as on it.
#include "cluster/replication/batch_applier.hpp"

#include <gtest/gtest.h>

#include <deque>

#include "cluster/apply/state_fixture.hpp"
#include "cluster/codec/command_codec.hpp"
#include "placement/partition_id.hpp"
#include "support/held_workers.hpp"
#include "support/simulated_loop.hpp"

namespace clusterkit::test {
namespace {

// The fixture's state applies each command directly, and is the reference for the applier.
class LargeBatches : public StateFixture {
 protected:
  void SetUp() override {
    for (const int number : {1, 2}) {
      NodeSpec spec = nodeSpec(number);
      spec.version = versionWithLevel("0.4.0", kNewestLevel);
      must(number == 1 ? CommandBody(CreateCluster{clusterFacts(), spec, kNewestLevel}) : AddNode{spec, {}});
    }
    must(status(2, NodeStatus::Active));
  }

  Outcome must(CommandBody body) {
    const Outcome outcome = run(std::move(body));
    EXPECT_TRUE(outcome.applied()) << outcome.message;
    return outcome;
  }
  // Adds a command to the batch.
  void commit(const CommandBody& body) {
    if (entries_.empty()) base_ = state();
    outcomes_.push_back(must(body));
    eventCount_ += events_.size();
    const Command command{{MemberId(1), 1, sequence_}, now_, {}, body};
    entries_.push_back({LogIndex(index_), term_, commands_.emplace_back(encodeCommand(command))});
  }
  void commitWrites(int count) {
    for (int i = 0; i < count; ++i) commit(SetValue{"key-" + std::to_string(i), "v", {}});
  }
  void finishBackgroundWork() {
    workers_.runAll();
    scheduler_.runFor(1ms);
  }
  void expectSameAsReference(const std::optional<BatchApplier::Result>& result) {
    ASSERT_TRUE(result && result->batch.state);
    EXPECT_EQ(stateHash(*result->batch.state), stateHash(state()));
    EXPECT_EQ(result->batch.events.size(), eventCount_);
    std::vector<Outcome> outcomes;
    for (const auto& resolved : result->batch.outcomes) outcomes.push_back(resolved.outcome);
    EXPECT_TRUE(outcomes == outcomes_);
  }
  void expectAppliedInBackground() {
    const std::uint64_t before = stateHash(base_);
    ASSERT_FALSE(applier_.apply(base_, entries_)) << "the batch was applied on the loop";
    EXPECT_FALSE(applier_.apply(base_, entries_));
    EXPECT_EQ(workers_.held(), 1U);
    finishBackgroundWork();
    EXPECT_EQ(std::exchange(offers_, 0), 1);
    expectSameAsReference(applier_.apply(base_, entries_));
    EXPECT_EQ(stateHash(base_), before);
  }
  void grantAllToOneWorker() {
    constexpr std::uint32_t kGrants = 2500;
    must(ReportWorker{"jobs", "w", "1", kGrants});
    AssignPartitions all{"jobs"};
    for (std::uint32_t p = 0; p < kGrants; ++p) all.assignments.push_back({toString(PartitionId(p)), "w"});
    must(all);
  }
  void registerServices() {
    for (int i = 0; i < 2500; ++i) {
      ServiceRecord service;
      service.node = "node-2";
      service.spec.service = service.spec.id = "service-" + std::to_string(i);
      must(RegisterService{service});
    }
  }

  Scheduler scheduler_{1};
  SimulatedLoop loop_{scheduler_};
  HeldWorkers workers_;
  BackgroundWork background_{loop_, &workers_};
  int offers_ = 0;
  BatchApplier applier_{background_, kWorkPerTurn, [this] { ++offers_; }};
  ClusterState base_;
  std::deque<std::string> commands_;
  std::vector<Committed> entries_;
  std::vector<Outcome> outcomes_;
  std::size_t eventCount_ = 0;
};

TEST_F(LargeBatches, OrdinaryBatchIsAppliedOnTheLoop) {
  commitWrites(500);
  expectSameAsReference(applier_.apply(base_, entries_));
  EXPECT_EQ(workers_.held(), 0U);
}

TEST_F(LargeBatches, ManySmallEntriesLeaveTheLoop) {
  commitWrites(3000);
  expectAppliedInBackground();
}

TEST_F(LargeBatches, DeathOfANodeWithManyLocksLeavesTheLoop) {
  for (int s = 0; s < 20; ++s) {
    const Outcome created = must(CreateSession{{.node = "node-2", .checks = {"node"}}});
    const std::string session = sessionId(state().facts->seed, created.index);
    for (int i = 0; i < 100; ++i) must(AcquireLock{session + std::to_string(i), "", session});
  }
  commitWrites(3);
  commit(status(2, NodeStatus::Down));
  commitWrites(3);
  ASSERT_TRUE(state().locks.empty());
  expectAppliedInBackground();
}

TEST_F(LargeBatches, RecursiveDeleteLeavesTheLoop) {
  for (int i = 0; i < 2500; ++i)
    must(ChangeConsulValues{{{ConsulChange::Kind::Set, "tree/" + std::to_string(i)}}});
  commit(ChangeConsulValues{{{ConsulChange::Kind::DeleteTree, "tree/"}}});
  expectAppliedInBackground();
}

TEST_F(LargeBatches, RemovalOfANodeWithManyServicesLeavesTheLoop) {
  registerServices();
  commit(RemoveNode{MemberId(2)});
  expectAppliedInBackground();
}

TEST_F(LargeBatches, DeathOfANodeWithManyServicesLeavesTheLoop) {
  registerServices();
  commit(status(2, NodeStatus::Down));
  expectAppliedInBackground();
}

TEST_F(LargeBatches, DepartureOfAWorkerWithManyGrantsLeavesTheLoop) {
  grantAllToOneWorker();
  commit(EndWorker{"jobs", "w", "1"});
  expectAppliedInBackground();
}

TEST_F(LargeBatches, DeletionOfALargeGroupLeavesTheLoop) {
  grantAllToOneWorker();
  commit(DeleteGroup{"jobs", true});
  expectAppliedInBackground();
}

TEST_F(LargeBatches, EntriesCommittedMeanwhileAreAppliedOnTopOfTheBackgroundResult) {
  commitWrites(3000);
  ASSERT_FALSE(applier_.apply(base_, entries_));
  commitWrites(3000);
  finishBackgroundWork();
  ASSERT_FALSE(applier_.apply(base_, entries_));
  commitWrites(10);
  finishBackgroundWork();
  expectSameAsReference(applier_.apply(base_, entries_));
}

TEST_F(LargeBatches, StateDoesNotGetAheadWhenFewerEntriesAreOfferedAgain) {
  commitWrites(3000);
  ASSERT_FALSE(applier_.apply(base_, entries_));
  finishBackgroundWork();
  const auto first = applier_.apply(base_, std::span(entries_).first(1));
  ASSERT_TRUE(first && first->batch.state);
  EXPECT_EQ(first->batch.state->appliedIndex, entries_.front().index);
}

TEST_F(LargeBatches, AbandonedWorkIsNotUsedButStillReopensTheConsensus) {
  commitWrites(3000);
  ASSERT_FALSE(applier_.apply(base_, entries_));
  applier_.abandon();  // a snapshot with these entries replaces the state
  finishBackgroundWork();
  EXPECT_EQ(offers_, 1);
  entries_.clear();
  outcomes_.clear();
  eventCount_ = 0;
  commitWrites(1);
  expectSameAsReference(applier_.apply(base_, entries_));
}

TEST_F(LargeBatches, UnknownCommandIsReportedWhenTheBackgroundThreadMeetsIt) {
  commitWrites(3000);
  entries_[2900].command = "of a later version";
  ASSERT_FALSE(applier_.apply(base_, entries_));
  finishBackgroundWork();
  const auto result = applier_.apply(base_, entries_);
  ASSERT_TRUE(result && result->batch.notUnderstood);
  EXPECT_EQ(result->batch.notUnderstood->index, entries_[2900].index);
}

TEST_F(LargeBatches, BrokenInvariantOnTheBackgroundThreadIsThrownOnTheLoop) {
  commitWrites(3000);
  entries_[2900].term = Term(0);
  ASSERT_FALSE(applier_.apply(base_, entries_));
  finishBackgroundWork();
  EXPECT_THROW(applier_.apply(base_, entries_), std::logic_error);
}

}  // namespace
}  // namespace clusterkit::test
