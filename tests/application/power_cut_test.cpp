// The in-sync set shrinks only in favor of an owner that is known to work.
#include "application/hooked_servers.hpp"
#include "facade/application_health.hpp"

namespace clusterkit::test {
namespace {

class PowerCut : public testing::Test {
 protected:
  PowerCut() {
    cluster.must(AnnounceLeader{cluster.member(3)});
    cluster.write(1);
    cluster.must(AnnounceLeader{cluster.member(1)});
  }
  void boot(std::uint64_t n) {
    cluster.runAgain(n);
    cluster.announce(n);
  }
  void verify(std::uint64_t n) { cluster.must(VerifyStore{cluster.member(n), cluster.node(n).spec.boot}); }
  void startServer(std::uint64_t n, StoredData data = StoredData::Complete) {
    cluster.starting(n, data);
    cluster.pass(n);
    verify(n);
  }
  void expectWritesTo(const std::vector<std::uint64_t>& nodes) {
    const Owners wanted(nodes.begin(), nodes.end());
    for (std::uint32_t p = 0; p < cluster.kPartitions; ++p)
      ASSERT_THAT(writeOrder(cluster.state(), PartitionId(p)), testing::UnorderedElementsAreArray(wanted));
  }

  HookedServers cluster;
};

TEST_F(PowerCut, LetsTwoMachinesServeWithoutTheThird) {
  cluster.kill(3);
  for (const std::uint64_t n : {1, 2}) boot(n), startServer(n);
  cluster.work(4s);
  expectWritesTo({1, 2});
}

TEST_F(PowerCut, DoesNotFavorANodeWhoseServerStaysDown) {
  for (const std::uint64_t n : {3, 1, 2}) boot(n);
  for (const std::uint64_t n : {1, 2, 3}) cluster.fail(n);
  EXPECT_THAT(waitsFor(cluster.state(), PartitionId(0)), testing::SizeIs(3));
  startServer(1);
  expectWritesTo({1});
}

TEST_F(PowerCut, NeverFavorsAServerThatStartsEmpty) {
  cluster.kill(3);
  cluster.fail(2);
  cluster.data[1].clear();
  startServer(1, StoredData::Incomplete);
  cluster.run(4s);
  expectWritesTo({});
  startServer(2);
  cluster.work(1s);
  expectWritesTo({1, 2});
  EXPECT_THAT(cluster.data[1][PartitionId(0)], testing::ElementsAre(1));
}

TEST_F(PowerCut, NeverFavorsAServerThatAppearsAtAnotherAddress) {
  cluster.data[1].clear();
  cluster.publish(1, "kv", "", 6380);
  cluster.fail(2);
  cluster.fail(3);
  verify(1);
  expectWritesTo({});
  startServer(2);
  cluster.work(1s);
  expectWritesTo({1, 2});
  EXPECT_THAT(cluster.data[1][PartitionId(0)], testing::ElementsAre(1));
}

TEST_F(PowerCut, OnlyPostponesTheCatchUpOfARestartedServerIfAnotherWasUp) {
  cluster.fail(1);
  expectWritesTo({});
  EXPECT_THAT(facade::applicationProblems(cluster.state()),
              testing::ElementsAre(testing::HasSubstr("node-2, node-3 is known to work")));
  cluster.pass(1);
  verify(1);
  EXPECT_EQ(cluster.primariesOf(1), 0u);
  verify(2);
  EXPECT_THAT(cluster.begin(1), testing::SizeIs(cluster.kPartitions));
}

TEST_F(PowerCut, PrefersAReadableOwnerToDeadOnes) {
  cluster.offer(2, true);
  cluster.fail(1);
  cluster.fail(3);
  EXPECT_EQ(cluster.primariesOf(2), cluster.kPartitions);
  verify(2);
  expectWritesTo({2});
}

TEST_F(PowerCut, IgnoresTheVerificationOfAnEarlierRun) {
  const VerifyStore late{cluster.member(2), cluster.node(2).spec.boot};
  boot(2);
  EXPECT_EQ(cluster.apply(late).code, OutcomeCode::StaleNode);
}

TEST(PowerCutOfARack, LetsEitherOwnerContinue) {
  for (const std::uint64_t n : {2, 3}) {
    HookedServers cluster(2);
    cluster.kill(2);
    cluster.kill(3);
    cluster.run(4s);
    cluster.restart(n);
    cluster.pass(n);
    EXPECT_EQ(cluster.state().health.partitionsOffline, 0u) << n;
  }
}

}  // namespace
}  // namespace clusterkit::test
