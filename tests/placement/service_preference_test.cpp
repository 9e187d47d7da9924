// Owners with the followed service are primary in preference to those that lack it.
#include <gtest/gtest.h>

#include <cstdlib>
#include <random>

#include "placement_fixture.hpp"

namespace clusterkit {
namespace {

void expectPrimariesWithService(test::PlacedCluster& cluster) {
  const auto hasService = [&](MemberId owner) {
    const PlacementNode& node = cluster.member(owner.value - 1000);
    return node.standing == NodeStanding::Available && !node.lacksService;
  };
  for (std::uint32_t p = 0; p < cluster.map.partitionCount(); ++p) {
    const auto owners = cluster.map.ownersOf(PartitionId(p));
    EXPECT_EQ(hasService(owners.front()), std::ranges::any_of(owners, hasService)) << "partition " << p;
  }
}

TEST(ServicePreference, SharesPrimariesByWeightAmongTheNodesWithTheService) {
  test::PlacedCluster cluster(64, 3);
  cluster.members = {test::node(1, "", 3), test::node(2), test::node(3)};
  cluster.settle();
  cluster.member(3).lacksService = true;
  EXPECT_EQ(cluster.settle(), 0U);
  EXPECT_EQ(cluster.primaries()[cluster.member(1).member], 48);
  EXPECT_EQ(cluster.primaries()[cluster.member(2).member], 16);
}

TEST(ServicePreference, BalancesFewNodesWithTheServiceFarAboveTheirShare) {
  test::PlacedCluster cluster(240, 3);
  cluster.members = test::nodes(6);
  cluster.settle();
  for (std::uint64_t n = 2; n <= 6; ++n) cluster.member(n).lacksService = true;
  cluster.settle();
  cluster.member(2).lacksService = false;
  cluster.settle();
  auto primaries = cluster.primaries();
  EXPECT_LE(std::abs(primaries[cluster.member(1).member] - primaries[cluster.member(2).member]), 1);
}

TEST(ServicePreference, PlansAsUsualWhenNoNodeHasTheService) {
  test::PlacedCluster usual(64, 2), without(64, 2);
  for (std::uint64_t n = 1; n <= 6; ++n) {
    usual.members.push_back(test::node(n));
    without.members.emplace_back(test::node(n)).lacksService = true;
    EXPECT_EQ(without.rebalance(), usual.rebalance());
    EXPECT_TRUE(without.promote().empty());
  }
}

TEST(ServicePreference, PromotionsAndPlansAgreeInRandomClusters) {
  std::mt19937 random(1);
  const auto below = [&random](std::uint32_t limit) { return static_cast<std::uint32_t>(random() % limit); };
  for (int round = 0; round < 100; ++round) {
    SCOPED_TRACE(round);
    test::PlacedCluster cluster(8 + below(40), 1 + below(3), round % 4 == 0 ? "rendezvous-md5" : "balanced");
    for (std::uint64_t n = 2 + below(6); n > 0; --n)
      cluster.members.push_back(test::node(n, std::to_string(below(3)), 1 + below(3)));
    cluster.settle();
    for (PlacementNode& node : cluster.members) node.lacksService = below(2) == 0;
    if (below(2) == 0) {
      cluster.promote();
      expectPrimariesWithService(cluster);
    }
    EXPECT_EQ(cluster.settle(), 0U) << "the preference moves no copy";
    expectPrimariesWithService(cluster);
    cluster.members.emplace_back(test::node(9)).lacksService = below(2) == 0;
    cluster.settle();
    expectPrimariesWithService(cluster);
    EXPECT_TRUE(cluster.promote().empty());
    cluster.member(1).standing = NodeStanding::Absent;
    cluster.map = cluster.map.withOwners(
        promoteReplicas(cluster.map, cluster.members, below(2) == 0 ? Heir::First : Heir::Even)
            .ownerChanges());
    expectPrimariesWithService(cluster);
  }
}

}  // namespace
}  // namespace clusterkit
