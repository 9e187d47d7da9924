// Groups under failing work, unhealthy workers, limits and deploys.
#include "groups/fleet_fixture.hpp"

namespace clusterkit {
namespace {

using Fleet = FleetFixture;

TEST_F(Fleet, MovesFailedPartitionsToAHealthyWorkerAndRebalancesAfterAFix) {
  begin(80, {"bad", "good"});
  fails_ = [](const GroupPartition& one) { return one.worker == "bad"; };
  pass(3s);
  EXPECT_EQ(runningOn("good"), 80U);
  EXPECT_EQ(worker("bad").heldBack, "failures");
  EXPECT_EQ(group().failing, 0U);
  fails_ = {};
  pass(65s);
  EXPECT_EQ(runningOn("bad"), 40U);
  EXPECT_FALSE(partition("partition-0").failure);
  EXPECT_EQ(group().heldBack, 0U);
  EXPECT_EQ(planner_->nextWake(), MonotonicTime::max());
}

TEST_F(Fleet, FindsTheOnlyWorkerOnWhichAPartitionRuns) {
  begin(1, {"a", "b", "c", "d", "e"});
  fails_ = [](const GroupPartition& one) { return one.worker != "e"; };
  pass(30s);
  EXPECT_EQ(runningOn("e"), 1U);
}

TEST_F(Fleet, RetriesAPartitionThatFailsEverywhereWithGrowingPausesAndMovesNoOther) {
  begin(6, {"a", "b", "c"});
  fails_ = [](const GroupPartition& one) { return one.name == "partition-0"; };
  EXPECT_EQ(pass(1min), 5);
  elect();
  EXPECT_EQ(pass(2min), 5);
  EXPECT_THAT(grants_, testing::ElementsAre(testing::Pair("partition-0", 7)));
  EXPECT_EQ(partition("partition-0").failure.value().retryAfter, 1min);
  EXPECT_EQ(group().failing, 1U);
}

TEST_F(Fleet, KeepsReportingAPartitionThatFailsSlowlyEverywhere) {
  begin(2, {"a", "b"});
  std::map<LogIndex, MonotonicTime> starts;
  fails_ = [&](const GroupPartition& one) {
    return one.name == "partition-0" && time_ >= starts.try_emplace(one.epoch, time_).first->second + 2min;
  };
  pass(9min);
  for (int look = 0; look < 10; ++look) {
    pass(30s);
    EXPECT_EQ(group().failing, 1U);
  }
  fails_ = {};
  pass(4min);
  EXPECT_EQ(group().failing, 0U);
  EXPECT_EQ(runningOn("a"), 1U);
}

TEST_F(Fleet, IsolatesAPartitionThatKillsItsWorkers) {
  for (const Names& ids : {Names{"a"}, Names{"a", "b", "c"}})
    for (const Duration grace : {0min, 1min}) {
      reset();
      fatal_ = "partition-7";
      begin(12, ids);
      apply(SetGroup{.group = "mail", .grace = grace});
      pass(4min);
      EXPECT_TRUE(partition(fatal_).isFailing());
      EXPECT_EQ(group().failing, 1U);
      EXPECT_GT(pass(3min), 10) << ids.size() << " workers";
    }
}

TEST_F(Fleet, EvictsAWorkerThatHearsNothingOnlyIfAnotherCanTakeOver) {
  begin(4, {});
  start("deaf").deaf = true;
  pass(30s);
  EXPECT_EQ(worker("deaf").heldBack, "lost_responses");
  EXPECT_EQ(grants_["partition-0"], 1);
  start("good");
  pass(12s);
  EXPECT_EQ(pass(2min), 4);
}

TEST_F(Fleet, HoldsBackACrashLoopWithNewIdsUntilARunSurvives) {
  begin(24, {"a", "b", "c"});
  for (int round = 0; round < 60; ++round) {
    const std::string id = "loop-" + std::to_string(round);
    start(id);
    EXPECT_GE(pass(1s), round < 15 ? 12 : 24) << "round " << round;
    processes_.erase(id);
  }
  start("fixed");
  pass(12s);
  EXPECT_EQ(runningOn("fixed"), 6U);
}

// The arrival of "c" makes the others release partitions, and both are evicted for that.
TEST_F(Fleet, ReturnsTheShareOfAnEvictedWorkerDuringACrashLoop) {
  begin(12, {"a", "b"});
  start("c");
  for (auto& [id, process] : processes_) process.neverReleases = true;
  for (int round = 0; round < 300; ++round) {
    const std::string id = "loop-" + std::to_string(round);
    start(id);
    const double running = pass(1s);
    ASSERT_TRUE(round < 180 || running == 12) << running << " partitions run in round " << round;
    processes_.erase(id);
  }
  for (const char* id : {"a", "b", "c"}) EXPECT_EQ(runningOn(id), 4U) << id;
}

TEST_F(Fleet, HoldsBackANewRunThatFollowsAnEvictionDuringACrashLoop) {
  begin(12, {"a", "b"});
  pass(1min);
  for (const char* id : {"loop-0", "loop-1"}) {
    start(id);
    pass(1s);
    processes_.erase(id);
  }
  apply(ControlWorker{"mail", "a", ControlWorker::Action::Evict});
  apply(ControlWorker{"mail", "b", ControlWorker::Action::Evict});
  start("a");
  pass(11s);
  EXPECT_EQ(worker("a").heldBack, "crash_loop");
  EXPECT_EQ(worker("b").heldBack, "");
}

TEST_F(Fleet, KeepsWorkersWithinTheirLimitsByCountAndByLoad) {
  for (const bool byLoad : {false, true}) {
    reset();
    begin(9, {"a", "b", "c"}, 4);
    apply(AssignPartitions{.group = "mail", .byLoad = byLoad});
    leave("c");
    pass(1s);
    EXPECT_EQ(pass(10s), 8);
    const std::string moved = processes_["a"].running.at(0);
    apply(PinPartition{"mail", moved, "b"});
    pass(2s);
    EXPECT_EQ(stateOf(moved), "held by b");
    EXPECT_EQ(pass(1s), 8);
    start("d", 1);
    pass(1s);
    EXPECT_EQ(pass(5s), 9);
  }
}

TEST_F(Fleet, KeepsADrainUntilItIsCanceled) {
  begin(4, {"good", "sick"});
  apply(ControlWorker{"mail", "sick", ControlWorker::Action::Drain});
  apply(expiry("sick"));
  pass(5s);
  EXPECT_EQ(runningOn("good"), 4U);
  leave("sick");
  apply(ControlWorker{"mail", "sick", ControlWorker::Action::Undrain});
  start("sick");
  pass(2s);
  EXPECT_EQ(runningOn("sick"), 2U);
}

TEST_F(Fleet, RunsNothingWhileTheGroupIsPaused) {
  begin(4, {"a", "b"});
  apply(SetGroup{.group = "mail", .paused = true});
  apply(AssignPartitions{"mail", {{"partition-0", "b"}}});
  EXPECT_EQ(pass(5s), 0);
  apply(SetGroup{.group = "mail", .paused = false});
  pass(1s);
  EXPECT_EQ(pass(1s), 4);
}

TEST_F(Fleet, SpreadsSmallGroupsWhetherWorkersJoinTogetherOrInTurn) {
  for (const bool inTurn : {false, true}) {
    reset();
    for (const std::string id : {"a", "b", "c"}) {
      for (int job = 0; job < 12; ++job) apply(ReportWorker{"job-" + std::to_string(job), id, "1", 1});
      if (inTurn || id == "c") pass(1s);
    }
    std::map<std::string, int> shares;
    for (const auto& one : state().groupPartitions)
      ++shares[one.value->next.empty() ? one.value->worker : one.value->next];
    for (const char* id : {"a", "b", "c"}) EXPECT_NEAR(shares[id], 4, inTurn ? 1 : 0);
  }
}

TEST_F(Fleet, MovesEachPartitionAboutOnceInARollingDeploy) {
  for (const int count : {3, 4, 10})
    for (const bool surges : {true, false})
      for (const Duration step : {1s, 8s}) {
        reset();
        Names ids;
        for (int w = 0; w < count; ++w) ids.push_back("old-" + std::to_string(w));
        begin(120, ids);
        for (const std::string& id : ids) {
          if (!surges) leave(id);
          pass(1s);
          start("new-for-" + id);
          pass(step);
          if (surges) leave(id);
        }
        pass(20s);
        int moves = 0, most = 0;
        for (const auto& [name, times] : grants_) {
          moves += times;
          most = std::max(most, times);
        }
        // Without a surge, two more shares must move: the first leaver's can only go to old workers, and the
        // last newcomer's can only come from new ones. Balancing after a slow first step may add one.
        EXPECT_LE(moves, surges ? 156 : 120 + (step == 1s ? 2 : 3) * 120 / count) << count << " workers";
        EXPECT_LE(most, surges || step == 1s || count == 10 ? 3 : 4);
        for (const auto& [id, process] : processes_) EXPECT_EQ(std::ssize(process.running), 120 / count);
      }
}

}  // namespace
}  // namespace clusterkit
