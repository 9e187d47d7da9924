// Ordinary mistakes must not cost servers with copy hooks their data.
#include "application/hooked_servers.hpp"

namespace clusterkit::test {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;

class Mistakes : public testing::TestWithParam<std::uint32_t> {
 protected:
  void fill(std::uint64_t n, int number) {
    for (std::uint32_t p = 0; p < cluster.kPartitions; ++p) cluster.data[n][PartitionId(p)].insert(number);
  }
  HookedServers cluster{GetParam()};
};
INSTANTIATE_TEST_SUITE_P(Copies, Mistakes, testing::Values(1, 2, 3));

TEST_P(Mistakes, MakeNoCallWhileANewNodeNamesTheServerOfAnother) {
  cluster.write(1);
  cluster.copyCalls = 0;
  cluster.add(4);
  cluster.publish(4, "kv", "LOCALHOST", 7001);
  cluster.work(20s);
  EXPECT_EQ(cluster.copyCalls + cluster.drops, 0u);
  EXPECT_THAT(cluster.scheduleOf(4).whyBlocked(cluster.state()),
              HasSubstr("node-4 and node-1 both publish 127.0.0.1:7001"));
  EXPECT_EQ(cluster.scheduleOf(1).whyBlocked(cluster.state()), "");
  cluster.offer(4);
  cluster.work(10s);
  EXPECT_GT(cluster.copiesOf(4), 0u);
  cluster.expectEverywhere({1});
}

TEST_P(Mistakes, FailOnlyTheNodeThatTakesTheAddressOfAnother) {
  cluster.write(1);
  cluster.publish(2, "kv", "", 7001);
  cluster.must(DeregisterService{"node-1", "kv"});
  cluster.offer(1);
  cluster.pass(2);
  cluster.work(1s);
  EXPECT_EQ(cluster.node(1).application, ApplicationStatus::Passing);
  EXPECT_EQ(cluster.scheduleOf(1).whyBlocked(cluster.state()), "");
  EXPECT_THAT(cluster.scheduleOf(2).whyBlocked(cluster.state()), HasSubstr("node-2 and node-1 both publish"));
  EXPECT_EQ(cluster.state().health.partitionsOffline, GetParam() == 1 ? 4u : 0u);
  for (std::uint32_t p = 0; p < cluster.kPartitions; ++p)
    EXPECT_THAT(writeOrder(cluster.state(), PartitionId(p)),
                testing::Not(testing::Contains(cluster.member(2))));
  cluster.offer(2);
  cluster.work(2s);
  cluster.write(2);
  cluster.expectEverywhere({1, 2});
}

TEST_P(Mistakes, EndWhenTwoServersHaveExchangedTheirAddresses) {
  cluster.publish(2, "kv", "", 7001);
  cluster.publish(1, "kv", "", 7002);
  cluster.work(2s);
  cluster.write(1);
  cluster.expectEverywhere({1});
}

TEST_P(Mistakes, CanBeRefusedByAHookThatKnowsTheReplicationFactor) {
  EXPECT_THAT(callEvent(cluster.state(), cluster.member(1), {}, 1, {}).json,
              HasSubstr("\"replication_factor\":" + std::to_string(GetParam())));
}

TEST(HookAdvice, NamesAdoptIfNodesJoinedBeforeTheHandoffWasSafe) {
  FollowedCluster cluster(HandoffMode::Immediate);
  const std::string advice = whyNoCalls(cluster.state(), cluster.node(1));
  EXPECT_THAT(advice, HasSubstr("handoff=safe; "));
  EXPECT_THAT(advice, HasSubstr("run clusterkit adopt afterward"));
}

TEST(SharedServers, IncludeALoopbackAddressOnAnotherMachine) {
  HookedServers cluster;
  for (const std::uint64_t n : {1, 2, 3}) {
    NodeSpec moved = cluster.node(n).spec;
    moved.httpAddress = "192.0.2." + std::to_string(n) + ":8080";
    ++moved.boot;
    cluster.must(RejoinNode{moved, {}});
    cluster.publish(n, "kv", n == 2 ? "127.0.0.1" : "", 6379);
  }
  EXPECT_THAT(cluster.scheduleOf(2).whyBlocked(cluster.state()), HasSubstr("leads node-1 to its own server"));
  EXPECT_EQ(cluster.scheduleOf(3).whyBlocked(cluster.state()), "");
}

TEST_P(Mistakes, KeepTheDataOfFullServersThroughMovesUntilItIsAdopted) {
  for (const int n : {1, 2, 3, 4, 5, 6}) fill(static_cast<std::uint64_t>(n), n);
  for (const std::uint64_t n : {4, 5, 6}) cluster.add(n);
  cluster.work(15s);
  EXPECT_GT(cluster.drops, 0u);
  for (auto& [n, schedule] : cluster.schedules) EXPECT_EQ(schedule.kept(), 0u);
  cluster.fail(2);
  cluster.work(20s);
  EXPECT_THAT(cluster.apply(AdoptStores{}).message, HasSubstr("the server of node node-2 cannot be read"));
  cluster.pass(2);
  cluster.work(15s);
  cluster.must(AdoptStores{});
  EXPECT_GT(cluster.map().epochOf(PartitionId(0)).value, 1'000'000u);
  EXPECT_THAT(writeOrder(cluster.state(), PartitionId(0)), IsEmpty());
  cluster.work(15s);
  cluster.expectEverywhere({1, 2, 3, 4, 5, 6});
  for (auto& [n, partitions] : cluster.data)
    for (auto& [partition, numbers] : partitions) EXPECT_EQ(numbers.empty(), !cluster.isInSync(n, partition));
}

TEST_P(Mistakes, KeepTheDataOfAFullServerWhenItsJoinIsCanceled) {
  fill(4, 4);
  cluster.addWithoutCopying(4, StoredData::Complete);
  const std::size_t begun = cluster.copiesOf(4);
  ASSERT_GT(begun, 0u);
  cluster.must(ControlRebalance{{}, ControlRebalance::Action::Cancel});
  cluster.work(10s);
  EXPECT_EQ(cluster.drops, 0u);
  EXPECT_EQ(cluster.scheduleOf(4).kept(), begun);
  EXPECT_EQ(cluster.scheduleOf(4).pending(), 0u);
  cluster.must(AdoptStores{});
  cluster.work(10s);
  cluster.expectEverywhere({4});
  EXPECT_EQ(cluster.scheduleOf(4).kept(), 0u);
}

TEST_P(Mistakes, MergeAllServersAfterAChangeOfFollow) {
  for (const std::uint32_t n : {1, 2, 3}) cluster.publish(n, "other", "", 7100 + n);
  fill(2, 2);
  cluster.changePolicy([](RebalancePolicy& policy) { policy.follow = "other"; });
  EXPECT_EQ(cluster.state().health.partitionsOffline, cluster.kPartitions);
  cluster.work(10s);
  cluster.expectEverywhere({2});
}

TEST(Undrain, KeepsTheNodeActiveWhenItOvertakesTheEndOfTheDrain) {
  HookedServers cluster;
  cluster.must(DrainNode{cluster.member(3)});
  cluster.must(UndrainNode{cluster.member(3)});
  cluster.apply(
      SetNodeStatus{cluster.member(3), cluster.node(3).incarnation, NodeStatus::Left, {}, {}, Epoch()});
  EXPECT_EQ(cluster.node(3).status, NodeStatus::Active);
}

TEST(OutdatedOwners, MergeWithTheLastInSyncServerWhenItRestartsWithoutComplete) {
  HookedServers cluster;
  cluster.write(1);
  cluster.fail(1);
  cluster.fail(2);
  cluster.write(2);
  cluster.starting(3);
  cluster.pass(2);
  cluster.work(1s);
  EXPECT_THAT(waitsFor(cluster.state(), PartitionId(0)), testing::ElementsAre("node-3"));
  cluster.pass(3);
  const HookCall merge = cluster.scheduleOf(2).next(cluster.state(), cluster.nowPair().steady).value();
  EXPECT_TRUE(merge.isRecovery);
  cluster.finish(2, merge);
  cluster.work(1s);
  EXPECT_EQ(cluster.state().health.partitionsOffline, 0u);
  cluster.pass(1);
  cluster.work(2s);
  cluster.expectEverywhere({1, 2});
}

TEST(OutdatedOwners, MergeWithAServerThatReturnsAfterTheirPromotion) {
  HookedServers cluster;
  cluster.fail(1);
  cluster.fail(2);
  cluster.write(1);
  cluster.fail(3);
  cluster.pass(1);
  cluster.pass(2);
  cluster.must(GiveUpWaiting{PartitionId(0), true});
  cluster.work(1s);
  cluster.write(2);
  cluster.pass(3);
  cluster.work(2s);
  cluster.expectEverywhere({1, 2});
}

TEST(DropHooks, AreWithheldAfterTheNewOwnerHasLostItsData) {
  HookedServers cluster(1);
  cluster.write(1);
  cluster.addWithoutCopying(4);
  cluster.work(1s);
  cluster.data[4].clear();
  cluster.starting(4);
  cluster.pass(4);
  cluster.must(GiveUpWaiting{PartitionId(0), true});
  cluster.work(10s);
  EXPECT_EQ(cluster.drops, 0u);
  EXPECT_TRUE(cluster.state().unproven.empty());
  cluster.must(AdoptStores{});
  cluster.work(2s);
  cluster.expectEverywhere({1});
}

TEST(CopyHooks, NameTheServerWhoseFailuresMakeThemStartOver) {
  HookedServers cluster;
  cluster.starting(3);
  for (int round = 0; round < 3; ++round) {
    cluster.pass(3);
    const std::vector<HookCall> calls = cluster.begin(3);
    cluster.fail(3);
    for (const HookCall& call : calls) cluster.finish(3, call);
  }
  const auto restarts = [&cluster] { return cluster.scheduleOf(3).restarts(cluster.nowPair().steady); };
  EXPECT_EQ(restarts().attempts, 3u);
  EXPECT_THAT(restarts().error, HasSubstr("kv fails on node-3"));
  cluster.pass(3);
  cluster.work(1s);
  EXPECT_EQ(restarts().attempts, 0u);
}

}  // namespace
}  // namespace clusterkit::test
