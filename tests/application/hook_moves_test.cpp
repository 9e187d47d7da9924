// The controls of a rebalance apply to moves by copy hooks, and a partition's only owner is told to open it.
#include "application/hooked_servers.hpp"

namespace clusterkit::test {
namespace {

using Control = ControlRebalance::Action;
using testing::IsEmpty;
using testing::SizeIs;

class HookMoves : public testing::TestWithParam<std::uint32_t> {
 protected:
  void SetUp() override {
    cluster.changePolicy([](RebalancePolicy& policy) { policy.maxMoves = 1; });
    cluster.write(1);
    cluster.events.clear();
    cluster.addWithoutCopying(4);
    const std::vector<HookCall> calls = cluster.begin(4);
    ASSERT_THAT(calls, SizeIs(1));
    running = calls.front();
  }
  HookedServers cluster{GetParam()};
  HookCall running;
};
INSTANTIATE_TEST_SUITE_P(Copies, HookMoves, testing::Values(1, 2, 3));

TEST_P(HookMoves, ObeyMaxMovesAndPauseWhenACopyTakesLong) {
  cluster.run(11min);
  EXPECT_THAT(cluster.begin(4), IsEmpty());
  EXPECT_THAT(cluster.all<RebalanceComplete>(), IsEmpty());
  cluster.must(ControlRebalance{{}, Control::Pause});
  cluster.finish(4, running);
  EXPECT_FALSE(running.isRecovery);
  EXPECT_FALSE(cluster.map().owns(running.source, running.partition));
  cluster.work(3s);
  EXPECT_EQ(cluster.copiesOf(4), 1u);
  cluster.must(ControlRebalance{{}, Control::Resume});
  cluster.work(5s);
  EXPECT_EQ(cluster.copiesOf(4), 3 * GetParam());
  cluster.expectEverywhere({1});
}

TEST_P(HookMoves, LeaveNoSurplusOwnerAfterACancel) {
  cluster.must(ControlRebalance{{}, Control::Cancel});
  cluster.finish(4, running);
  cluster.copyCalls = 0;
  cluster.work(10s);
  EXPECT_EQ(cluster.copyCalls, 0u);
  EXPECT_THAT(cluster.data[4][running.partition], IsEmpty());
  cluster.expectEverywhere({1});
}

TEST_P(HookMoves, ReleaseATargetThatFails) {
  cluster.fail(4);
  cluster.expectEverywhere({1});
}

TEST_P(HookMoves, ContinueWhenAnotherJoinReplacesThePlan) {
  cluster.addWithoutCopying(5);
  cluster.run(6min);
  EXPECT_THAT(cluster.begin(4), IsEmpty());
  const std::vector<HookCall> others = cluster.begin(5);
  ASSERT_THAT(others, SizeIs(1));
  EXPECT_NE(others.front().source, running.source);
  cluster.finish(4, running);
  EXPECT_TRUE(cluster.isInSync(4, running.partition));
}

TEST(SingleCopies, StayOnAMachineThatIsDownForLongerThanGrace) {
  HookedServers cluster(1);
  cluster.write(1);
  cluster.kill(2);
  cluster.work(30s);
  cluster.restart(2);
  cluster.pass(2);
  cluster.work(10s);
  EXPECT_EQ(cluster.copyCalls, 0u);
  cluster.expectEverywhere({1});
}

TEST(SingleCopies, CanBeGivenUpWhileTheirMachineIsDown) {
  HookedServers cluster(1);
  cluster.kill(2);
  cluster.work(30s);
  cluster.must(GiveUpWaiting{PartitionId(0), true});
  cluster.work(3s);
  cluster.write(1);
  cluster.expectEverywhere({1});
}

TEST(SingleCopies, WaitForTheirMachineWhenOtherPartitionsArePromoted) {
  HookedServers cluster(1);
  cluster.fail(2);
  cluster.starting(3);
  cluster.pass(3);
  cluster.must(GiveUpWaiting{PartitionId(0), true});
  EXPECT_EQ(cluster.state().health.partitionsOffline, 4u);
}

TEST(SingleCopies, StayWhereTheyAreWhenARefusedSecondCopyIsTakenBack) {
  HookedServers cluster(1);
  cluster.write(1);
  for (const std::uint32_t copies : {2, 1}) {
    SetClusterSettings change;
    change.settings.replicationFactor = copies;
    change.only = {1};
    cluster.must(change);
    cluster.run(2s);
    EXPECT_EQ(cluster.state().handoffs.empty(), copies == 1);
  }
  cluster.work(10s);
  EXPECT_EQ(cluster.copyCalls, 0u);
  cluster.expectEverywhere({1});
}

class OpenHooks : public testing::Test {
 protected:
  OpenHooks() {
    cluster.rules.types.emplace(kOpenCall);
    cluster.schedules.clear();
  }
  std::vector<PartitionId> opensAt(std::uint64_t n) {
    std::vector<PartitionId> opened;
    for (const HookCall& call : cluster.begin(n)) {
      EXPECT_EQ(call.action, CallAction::Open);
      opened.push_back(call.partition);
      cluster.finish(n, call);
    }
    return opened;
  }
  HookedServers cluster{1};
};

TEST_F(OpenHooks, RunOnceAfterEachStart) {
  EXPECT_THAT(opensAt(2), SizeIs(4));
  EXPECT_THAT(opensAt(2), IsEmpty());
  cluster.starting(2, StoredData::Complete);
  EXPECT_THAT(opensAt(2), IsEmpty());
  cluster.pass(2);
  EXPECT_THAT(opensAt(2), SizeIs(4));
}

TEST_F(OpenHooks, RunAtTheTargetAfterAMoveAndAtTheSourceAfterACancel) {
  cluster.work(1s);
  cluster.rules.concurrency = 3;
  cluster.addWithoutCopying(4);
  const std::vector<HookCall> calls = cluster.begin(4);
  ASSERT_THAT(calls, SizeIs(2)) << "one slot stays free for opens";
  EXPECT_THAT(opensAt(calls[1].source.value), IsEmpty());
  cluster.finish(4, calls[0]);
  EXPECT_THAT(opensAt(4), testing::ElementsAre(calls[0].partition));
  cluster.must(ControlRebalance{{}, Control::Cancel});
  EXPECT_THAT(opensAt(calls[1].source.value), testing::ElementsAre(calls[1].partition));
}

}  // namespace
}  // namespace clusterkit::test
