// A pinned node is the primary of its partitions, and the rest of the map stays as even as it can.
#include <gtest/gtest.h>

#include <random>

#include "placement_fixture.hpp"

namespace clusterkit {
namespace {

test::PlacedCluster settledOn(std::uint64_t count, std::uint32_t copies, const char* strategy = "balanced") {
  test::PlacedCluster cluster(60, copies, strategy);
  cluster.members = test::nodes(count);
  cluster.settle();
  return cluster;
}

PartitionId partitionWithout(const test::PlacedCluster& cluster, MemberId member) {
  PartitionId partition;
  while (cluster.map.owns(member, partition)) ++partition.value;
  return partition;
}

TEST(Pins, APinToAReplicaMovesNoCopyAndKeepsThePrimariesEven) {
  test::PlacedCluster cluster = settledOn(3, 3);
  const MemberId replica = cluster.map.replicasOf(PartitionId(7)).front();
  cluster.member(replica.value - 1000).pinned = {PartitionId(7)};
  const RebalancePlan plan = cluster.rebalance();
  EXPECT_EQ(cluster.map.primaryOf(PartitionId(7)), replica);
  EXPECT_EQ(plan.copiesMoved(), 0u);
  EXPECT_EQ(plan.primariesChanged(), 2u) << "it gives another one away";
  EXPECT_TRUE(cluster.rebalance().empty());
}

TEST(Pins, APinToANodeWithoutACopyBringsOneThere) {
  for (const char* strategy : {"balanced", "rendezvous-md5"}) {
    test::PlacedCluster cluster = settledOn(5, 2, strategy);
    PlacementNode& node = cluster.member(4);
    node.pinned = {partitionWithout(cluster, node.member)};
    EXPECT_LE(cluster.settle(), 2u) << strategy;
    EXPECT_EQ(cluster.map.primaryOf(node.pinned[0]), node.member) << strategy;
    EXPECT_EQ(cluster.map.ownersOf(node.pinned[0]).size(), 2u) << strategy;
  }
}

TEST(Pins, AnAbsentNodeKeepsTheCopyOfItsPin) {
  for (const char* strategy : {"balanced", "rendezvous-md5"}) {
    test::PlacedCluster cluster = settledOn(5, 2, strategy);
    PlacementNode& node = cluster.member(4);
    node.pinned = {partitionWithout(cluster, node.member)};
    cluster.settle();
    node.standing = NodeStanding::Absent;
    EXPECT_EQ(cluster.rebalance().copiesMoved(), 0u) << strategy;
  }
}

TEST(Pins, MorePinsThanItsShareLeaveTheOthersEvenAmongThemselves) {
  test::PlacedCluster cluster = settledOn(4, 1);
  for (std::uint32_t p = 0; p < 30; ++p) cluster.member(1).pinned.emplace_back(p);
  cluster.settle();
  for (const auto& [member, primaries] : cluster.primaries())
    EXPECT_EQ(primaries, member == cluster.member(1).member ? 30 : 10);
}

TEST(Pins, ANodeThatLeavesGivesItsPinnedPartitionsAway) {
  test::PlacedCluster cluster = settledOn(4, 2);
  cluster.member(1).pinned = {PartitionId(0), PartitionId(1)};
  cluster.settle();
  cluster.member(1).standing = NodeStanding::Leaving;
  cluster.settle();
  EXPECT_FALSE(cluster.map.ownsAny(cluster.member(1).member));
}

TEST(Pins, InRandomClustersEveryPinIsFulfilledAndPlansEnd) {
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    std::mt19937_64 random(seed);
    const std::uint64_t count = 2 + random() % 6;
    test::PlacedCluster cluster = settledOn(count, static_cast<std::uint32_t>(1 + random() % 3));
    for (PlacementNode& node : cluster.members) {
      node.zone = std::to_string(random() % 3);
      node.weight = static_cast<std::uint32_t>(1 + random() % 4);
    }
    for (std::uint32_t p = 0; p < 60; p += static_cast<std::uint32_t>(1 + random() % 5))
      cluster.member(1 + random() % count).pinned.emplace_back(p);
    cluster.settle();
    for (const PlacementNode& node : cluster.members)
      for (const PartitionId partition : node.pinned)
        EXPECT_EQ(cluster.map.primaryOf(partition), node.member) << "seed " << seed;
  }
}

}  // namespace
}  // namespace clusterkit
