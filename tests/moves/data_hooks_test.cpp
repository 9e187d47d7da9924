// Which hooks count, and when the cluster begins and ends to track copies.
#include "moves/tracked_fixture.hpp"

namespace clusterkit {
namespace {

class DataHooks : public TrackedFixture {
 protected:
  Outcome changeHandoff(HandoffMode mode) {
    RebalancePolicy policy;
    policy.handoff = mode;
    return run(SetRebalancePolicy{policy});
  }
};

TEST_F(DataHooks, BeginTheTrackingOnlyWhenMostOwnersHaveOne) {
  bootstrap(3, owners({1, 2, 3}));
  startProgram(1);
  EXPECT_FALSE(state().tracksCopies);
  EXPECT_TRUE(keepsCopies(state(), node(1)));
  startProgram(2);
  EXPECT_TRUE(state().tracksCopies);
  EXPECT_EQ(node(3).condition, OwnerCondition::NoHook);
  startProgram(3);
  finishCopies();
  EXPECT_EQ(summary(), "listed 1 2 3");
}

TEST_F(DataHooks, AreRefusedBelowFeatureLevel8) {
  must(CreateCluster{clusterFacts(1, 1), newestSpec(1), kDataHookLevel - 1, RebalancePolicy()});
  EXPECT_EQ(run(hooksOf(1, {{"sink", {1}}})).code, OutcomeCode::UpgradeNeeded);
}

TEST_F(DataHooks, RefuseADelayedCommandAndInvalidNames) {
  bootstrapTracked(1, owners({1}));
  const SetDataHooks delayed = hooksOf(1, {});
  startProgram(1);
  EXPECT_EQ(run(delayed).code, OutcomeCode::StaleNode);
  EXPECT_EQ(run(hooksOf(1, {{"b", {1}}, {"a", {2}}})).code, OutcomeCode::InvalidArgument);
  EXPECT_EQ(run(hooksOf(1, {{"", {1}}})).code, OutcomeCode::InvalidArgument);
  EXPECT_EQ(run(hooksOf(1, {{"a", std::vector<std::uint64_t>(kMaxHookRuns + 1)}})).code,
            OutcomeCode::InvalidArgument);
}

TEST_F(DataHooks, ChangeNoOwnerWhenAToolStartsAndStopsBesideTheApplication) {
  bootstrapTracked(3, owners({1, 2}));
  const Epoch before = state().mapEpoch();
  startProgram(1, "tool");
  killProgram(1, "tool");
  EXPECT_EQ(state().mapEpoch(), before);
  EXPECT_EQ(node(1).condition, OwnerCondition::Works);
}

TEST_F(DataHooks, TakeANewNameForARestartOfTheApplication) {
  bootstrapTracked(3, owners({1, 2}));
  must(hooksOf(1, {{hookNameOfProgram("renamed"), {1}}}));
  EXPECT_EQ(summary(), "listed 2, in sync 2, unlisted 1");
  finishCopies();
  EXPECT_EQ(summary(), "listed 2 1");
}

TEST_F(DataHooks, AreRetiredOnlyWhereTheyAreDown) {
  bootstrapTracked(3, owners({1, 2}));
  const RetireHook retire{hookNameOfProgram("store")};
  EXPECT_EQ(run(retire).code, OutcomeCode::NotFound);
  killProgram(2);
  nodeFails(3);
  EXPECT_EQ(run(retire).version, 2u);
  EXPECT_EQ(node(1).dataHooks.size(), 1u);
  EXPECT_EQ(node(2).condition, OwnerCondition::NoHook);
  EXPECT_TRUE(state().tracksCopies);
}

TEST_F(DataHooks, EndTheTrackingAndReleaseNobodyWhenTheLastIsRetiredDuringAMove) {
  bootstrapTracked(3, owners({1, 2}));
  beginMove(owners({1, 3}));
  for (int number = 3; number >= 1; --number) killProgram(number);
  must(RetireHook{hookNameOfProgram("store")});
  EXPECT_FALSE(state().tracksCopies);
  EXPECT_EQ(summary(), "listed 1 3");
  EXPECT_EQ(released_, Lines{});
  EXPECT_FALSE(state().rebalance);
  EXPECT_EQ(node(1).condition, OwnerCondition::Untracked);
}

TEST_F(DataHooks, KeepTheTrackingThroughAnOutageOfAllPrograms) {
  bootstrapTracked(2, owners({1, 2}));
  killProgram(1);
  killProgram(2);
  EXPECT_TRUE(state().tracksCopies);
  EXPECT_EQ(state().health.partitionsOffline, 1u);
}

TEST_F(DataHooks, BeginTheTrackingWithTheFirstProgramThatHasCallbacks) {
  bootstrap(3, owners({1, 2, 3}));
  must(hooksOf(2, {withCallbacks("kv", 1)}));
  EXPECT_EQ(state().trackedSince, state().appliedIndex);
  EXPECT_TRUE(lacksDataHook(node(1)));
  // Writes have skipped node 1 meanwhile, so it must copy.
  must(hooksOf(1, {withCallbacks("kv", 2)}));
  EXPECT_FALSE(lacksDataHook(node(1)));
  EXPECT_EQ(summary(), "listed 2 3, in sync 2 3, unlisted 1");
  EXPECT_THAT(orders(), testing::Contains("node-1 from node-2"));
}

TEST_F(DataHooks, NeverTakeAProgramWithCallbacksForATool) {
  bootstrapTracked(3, owners({1, 2, 3}));
  std::vector<HookRecord> hooks = node(1).dataHooks;
  hooks.insert(hooks.begin(), withCallbacks("kv", 1));
  must(hooksOf(1, hooks));
  EXPECT_EQ(summary(), "listed 2 3, in sync 2 3, unlisted 1");
}

TEST_F(DataHooks, OfSinksAreForgottenWhenTheHandoffModeChanges) {
  bootstrap(2, owners({1, 2}));
  for (const int number : {1, 2}) must(hooksOf(number, {{"sink", {1}}}));
  startProgram(1, "tool");
  ASSERT_TRUE(changeHandoff(HandoffMode::Acknowledged).applied());
  EXPECT_FALSE(state().tracksCopies);
  EXPECT_EQ(summary(), "listed 1 2");
  EXPECT_EQ(faultOf(state()), "");
  EXPECT_TRUE(node(1).dataHooks.empty());
}

TEST_F(DataHooks, OfProgramsStayTrackedWithAcknowledgedHandoffs) {
  bootstrapTracked(2, owners({1, 2}));
  killProgram(2);
  const std::string before = summary();
  ASSERT_TRUE(changeHandoff(HandoffMode::Acknowledged).applied());
  EXPECT_TRUE(state().tracksCopies);
  EXPECT_EQ(summary(), before);
  EXPECT_EQ(faultOf(state()), "");
}

TEST_F(DataHooks, TakeOverTheAcknowledgedHandoffsThatAreRunning) {
  bootstrap(2, owners({1}));
  ASSERT_TRUE(changeHandoff(HandoffMode::Acknowledged).applied());
  StartRebalance start = plan({{kFirst, owners({2})}});
  start.handoff = HandoffMode::Acknowledged;
  must(start);
  must(BeginMoves{state().rebalance->plan, {kFirst}});
  startProgram(2);
  startProgram(1);
  finishCopies();
  EXPECT_EQ(summary(), "listed 2");
  EXPECT_FALSE(state().rebalance);
  EXPECT_EQ(released_, Lines{"node-1"});
}

TEST_F(DataHooks, LeaveOnlyTheInSyncPrimaryTrustedWhenTheModeBecomesSafe) {
  bootstrapTracked(2, owners({1, 2}));
  startProgram(1);
  ASSERT_TRUE(changeHandoff(HandoffMode::Safe).applied());
  EXPECT_EQ(summary(), "listed 2 1, in sync 2");
  EXPECT_EQ(faultOf(state()), "");
}

TEST_F(DataHooks, KeepAMoveRunningWhileAnAdoptionRaisesTheEpochs) {
  bootstrapTracked(2, owners({1}));
  beginMove(owners({2}));
  EXPECT_EQ(run(AdoptStores{}).code, OutcomeCode::IllegalTransition);
  const Epoch stored(5'000'000);
  must(AdoptStores{stored});
  EXPECT_GT(state().partitions->epochOf(kFirst), stored);
  EXPECT_EQ(state().topologyIndex, state().appliedIndex);
  finishCopies();
  EXPECT_EQ(summary(), "listed 2");
}

TEST_F(DataHooks, KeepTheHandoffModeWhileAMoveRuns) {
  bootstrapTracked(2, owners({1}));
  beginMove(owners({2}));
  EXPECT_EQ(changeHandoff(HandoffMode::Safe).code, OutcomeCode::RebalanceRunning);
  EXPECT_TRUE(state().tracksCopies);
}

}  // namespace
}  // namespace clusterkit
