// A promotion after a restore can precede every sign that the servers have copy hooks.
#include <array>

#include "application/hooked_servers.hpp"

namespace clusterkit::test {
namespace {

void setFollow(HookedServers& cluster, const std::string& service) {
  cluster.changePolicy([&service](RebalancePolicy& policy) { policy.follow = service; });
}

// The recovery keeps the feature level and all nodes. No copy hook has started afterward.
void recoverAndPromote(HookedServers& cluster) {
  const ClusterId id = cluster.state().facts->id;
  cluster.must(RecoverCluster{id, nextGeneration(id, 1).value(), cluster.member(1), 1000, {}, true});
  cluster.schedules.clear();
  if (!followed(cluster.state()).empty())
    for (const std::uint64_t n : {1, 2, 3}) cluster.pass(n);
  cluster.must(GiveUpWaiting{PartitionId(0), true});
  ASSERT_EQ(cluster.state().health.partitionsOffline, 0U);
}

// Only one server still has the data, and the hooks start in every order.
void expectMergeAfterOnePromotion(const std::string& followAtPromotion) {
  for (const std::uint64_t survivor : {1, 2, 3}) {
    std::array<std::uint64_t, 3> starts{1, 2, 3};
    do {
      SCOPED_TRACE(testing::PrintToString(std::pair(survivor, starts)));
      HookedServers cluster;
      cluster.write(7);
      std::erase_if(cluster.data, [survivor](const auto& server) { return server.first != survivor; });
      setFollow(cluster, followAtPromotion);
      recoverAndPromote(cluster);
      setFollow(cluster, "kv");
      for (const std::uint64_t n : starts) cluster.pass(n);
      for (const std::uint64_t n : starts)
        cluster.must(StartStore{.member = cluster.member(n), .data = StoredData::Complete, .byHooks = true});
      cluster.work(5s);
      cluster.expectEverywhere({7});
    } while (std::ranges::next_permutation(starts).found);
  }
}

TEST(EarlyPromotion, MergesAllOwnersWhicheverHookStartsFirst) { expectMergeAfterOnePromotion("kv"); }

TEST(EarlyPromotion, MergesAllOwnersWhenFollowIsSetAfterward) { expectMergeAfterOnePromotion(""); }

// The logs of level 7 must replay to the same state.
TEST(EarlyPromotion, DefersNoOwnerAtLevel7WhileNoServiceIsFollowed) {
  HookedServers cluster(3, HookedServers::Joins::AfterSafe, 7);
  setFollow(cluster, "");
  recoverAndPromote(cluster);
  EXPECT_TRUE(cluster.state().gatherings.empty());
}

}  // namespace
}  // namespace clusterkit::test
