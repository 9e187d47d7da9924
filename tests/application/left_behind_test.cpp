// Data that a partition has left behind on a server stays there until it is merged.
#include "application/hooked_servers.hpp"

namespace clusterkit::test {
namespace {

std::size_t countLeftBehind(const HookedServers& cluster) {
  std::size_t count = 0;
  for (std::uint32_t p = 0; p < cluster.kPartitions; ++p)
    count += leftBehindOn(cluster.state(), PartitionId(p)).size();
  return count;
}

void fillServer(HookedServers& cluster, std::uint64_t n, int number) {
  for (std::uint32_t p = 0; p < cluster.kPartitions; ++p) cluster.data[n][PartitionId(p)].insert(number);
}

void expectAfterAdoption(HookedServers& cluster, const std::set<int>& numbers) {
  cluster.must(AdoptStores{});
  cluster.work(10s);
  cluster.expectEverywhere(numbers);
  EXPECT_EQ(countLeftBehind(cluster), 0u);
}

TEST(JoinBeforeSafe, LeavesDataThatSurvivesMovesUntilItIsAdopted) {
  for (const std::uint32_t copies : {1, 2, 3}) {
    SCOPED_TRACE(copies);
    HookedServers cluster(copies, HookedServers::Joins::BeforeSafe);
    cluster.movesReplace = true;
    fillServer(cluster, 1, 1);
    cluster.work(2s);
    EXPECT_EQ(cluster.state().health.status, HealthStatus::Healthy);
    cluster.write(2);
    cluster.add(4);
    cluster.work(10s);
    cluster.must(DrainNode{cluster.member(2)});
    cluster.work(10s);
    EXPECT_GT(countLeftBehind(cluster), 0u);
    expectAfterAdoption(cluster, {1, 2});
    EXPECT_EQ(cluster.copiesOf(2), 0u);
  }
}

class OneCopy : public testing::Test {
 protected:
  OneCopy() {
    cluster.movesReplace = true;
    cluster.write(1);
  }
  void promoteAutomatically() {
    cluster.changePolicy([](RebalancePolicy& policy) { policy.noWholeOwner = NoWholeOwner::Promote; });
  }
  void giveAwayAndReturn(StoredData announced) {
    cluster.kill(3);
    cluster.work(3s);
    cluster.must(GiveUpWaiting{PartitionId(0), true});
    cluster.work(15s);
    cluster.write(2);
    cluster.restart(3);
    cluster.starting(3, announced);
    cluster.pass(3);
    cluster.work(15s);
  }
  HookedServers cluster{1};
};

TEST_F(OneCopy, KeepsTheDataOfAServerThatReturnsAfterAPromotion) {
  giveAwayAndReturn(StoredData::Incomplete);
  EXPECT_EQ(countLeftBehind(cluster), 4u);
  EXPECT_FALSE(cluster.state().rebalance);
  expectAfterAdoption(cluster, {1, 2});
  EXPECT_EQ(cluster.copiesOf(3), 4u);
}

TEST_F(OneCopy, RemembersTheDataWhileItsNodeIsAwayAndWhenThatLosesItsDirectory) {
  giveAwayAndReturn(StoredData::Complete);
  cluster.changePolicy([](RebalancePolicy& policy) { policy.removeAfter = 1min; });
  NodeSpec again = cluster.node(3).spec;
  cluster.must(DrainNode{cluster.member(3)});
  cluster.work(5s);
  cluster.kill(3);
  cluster.run(2min);
  again.member = cluster.member(9);
  cluster.must(AddNode{again, {}});
  cluster.offer(3);
  cluster.pass(3);
  cluster.must(StartStore{.member = again.member, .data = StoredData::Complete, .byHooks = true});
  EXPECT_EQ(countLeftBehind(cluster), 4u);
}

TEST_F(OneCopy, DrainsToAnotherServerThanTheOneWithOlderData) {
  giveAwayAndReturn(StoredData::Complete);
  cluster.must(DrainNode{cluster.member(2)});
  cluster.work(10s);
  EXPECT_EQ(cluster.node(2).status, NodeStatus::Left);
  EXPECT_FALSE(cluster.state().rebalance);
  cluster.must(DrainNode{cluster.member(1)});
  cluster.work(10s);
  EXPECT_EQ(cluster.copiesOf(1), 4u);  // No other server is left for these.
  expectAfterAdoption(cluster, {1, 2});
}

// A new machine looks the same, but the server may also have loaded its own snapshot.
TEST_F(OneCopy, RemembersTheDataWhenAnIncompleteStartFollowsTheLossOfTheDirectory) {
  giveAwayAndReturn(StoredData::Complete);
  NodeSpec again = cluster.node(3).spec;
  cluster.kill(3);
  cluster.run(5s);
  again.member = cluster.member(9);
  cluster.must(AddNode{again, {}});
  cluster.offer(3);
  cluster.starting(3);
  cluster.pass(3);
  cluster.must(StartStore{.member = again.member, .data = StoredData::Complete, .byHooks = true});
  EXPECT_EQ(countLeftBehind(cluster), 4u);
}

TEST_F(OneCopy, RefillsAnEmptyServerIfPromotionIsAutomatic) {
  promoteAutomatically();
  giveAwayAndReturn(StoredData::Incomplete);
  EXPECT_EQ(cluster.copiesOf(3), 4u);
}

TEST_F(OneCopy, PromotesAServerWithOlderDataBeforeAnEmptyOne) {
  promoteAutomatically();
  giveAwayAndReturn(StoredData::Complete);
  std::vector<PartitionId> given = cluster.map().ownedBy(cluster.member(2));
  std::erase_if(given, [this](PartitionId one) { return leftBehindOn(cluster.state(), one).empty(); });
  ASSERT_FALSE(given.empty());
  cluster.kill(2);
  cluster.work(20s);
  for (const PartitionId partition : given)
    EXPECT_THAT(cluster.data[cluster.map().primaryOf(partition).value][partition], testing::ElementsAre(1));
}

TEST_F(OneCopy, PromotesNoEmptyServerWhileTheFullOneIsStarting) {
  promoteAutomatically();
  for (const StoredData announced : {StoredData::Complete, StoredData::Incomplete}) {
    cluster.fail(3);
    cluster.work(15s);
    cluster.starting(3, announced);
    cluster.work(2s);
    EXPECT_EQ(cluster.state().health.partitionsOffline, 4u);
    cluster.pass(3);
    cluster.work(15s);
    cluster.expectEverywhere({1});
  }
}

TEST_F(OneCopy, KeepsTheDataOfAFullServerThatJoinsBeforeTheFirstAdoption) {
  fillServer(cluster, 4, 4);
  cluster.addWithoutCopying(4, StoredData::Complete);
  cluster.work(10s);
  expectAfterAdoption(cluster, {1, 4});
}

TEST_F(OneCopy, ReplacesWhatACanceledMoveHasCopied) {
  cluster.addWithoutCopying(4, StoredData::Complete);
  for (const PartitionId partition : cluster.map().ownedBy(cluster.member(4)))
    cluster.data[4][partition] = {7};
  cluster.must(ControlRebalance{{}, ControlRebalance::Action::Cancel});
  EXPECT_EQ(countLeftBehind(cluster), 0u);
  for (const std::uint64_t n : {2, 3}) cluster.must(DrainNode{cluster.member(n)});
  cluster.work(10s);
  cluster.expectEverywhere({1});
}

}  // namespace
}  // namespace clusterkit::test
