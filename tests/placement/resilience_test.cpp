// Tests how a placement bears the failure of a node or a zone, and a lower replication factor.
#include <gmock/gmock.h>

#include <sstream>

#include "placement_fixture.hpp"

namespace clusterkit {
namespace {

test::PlacedCluster grownOneByOne(std::uint64_t count, std::uint64_t zones = 1) {
  test::PlacedCluster cluster(256, 3);
  for (std::uint64_t n = 1; n <= count; ++n) {
    cluster.members.push_back(test::node(n, std::to_string(n % zones)));
    cluster.settle();
  }
  return cluster;
}

// Each letter is the zone of one node.
test::PlacedCluster inZones(std::string_view zones, std::uint32_t factor = 3) {
  test::PlacedCluster cluster(64, factor);
  for (const char zone : zones) cluster.members.push_back(test::node(cluster.members.size() + 1, {zone}));
  return cluster;
}

// Returns the primaries of the busiest survivor, relative to the mean, after the worst single failure.
double worstFailover(const test::PlacedCluster& healthy, Heir heir) {
  std::int64_t busiest = 0;
  for (std::size_t n = 0; n < healthy.members.size(); ++n) {
    test::PlacedCluster cluster = healthy;
    cluster.members[n].standing = NodeStanding::Absent;
    cluster.map = cluster.map.withOwners(promoteReplicas(cluster.map, cluster.members, heir).ownerChanges());
    busiest = std::max(busiest, test::PlacedCluster::range(cluster.primaries()).most);
  }
  return static_cast<double>(busiest * (std::ssize(healthy.members) - 1)) / healthy.map.partitionCount();
}

TEST(Resilience, AFailoverIsSpreadInAClusterThatGrewOneNodeAtATime) {
  const test::PlacedCluster cluster = grownOneByOne(12);
  EXPECT_LE(worstFailover(cluster, Heir::First), 1.15);
  EXPECT_LE(worstFailover(cluster, Heir::Even), 1.15);
  EXPECT_LE(worstFailover(grownOneByOne(12, 3), Heir::Even), 1.15);
}

TEST(Resilience, AFailoverIsSpreadRightAfterManyNodesHaveJoined) {
  for (const auto& [before, zones] : {std::pair(1U, 1U), std::pair(3U, 1U), std::pair(3U, 3U)}) {
    test::PlacedCluster cluster = grownOneByOne(before, zones);
    for (std::uint64_t n = before + 1; n <= 12; ++n)
      cluster.members.push_back(test::node(n, std::to_string(n % zones)));
    EXPECT_EQ(cluster.settle(), (12 - before) * 64);
    EXPECT_LE(worstFailover(cluster, Heir::First), 1.15) << before << " nodes, " << zones << " zones";
  }
}

TEST(Resilience, GrowingOneNodeAtATimeFormsNoCliques) {
  std::map<std::pair<MemberId, MemberId>, int> shared;
  for (const Owners& owners : grownOneByOne(16).map.assignment())
    for (const MemberId a : owners)
      for (const MemberId b : owners)
        if (a < b) ++shared[{a, b}];
  EXPECT_EQ(shared.size(), 16U * 15 / 2);
  EXPECT_THAT(shared, testing::Each(testing::Pair(testing::_, testing::Le(13)))) << "the mean is 6.4";
}

TEST(Resilience, LoweringTheReplicationFactorOnlyDropsCopies) {
  for (const std::uint64_t count : {3U, 4U, 9U}) {
    const test::PlacedCluster before = grownOneByOne(count);
    for (const std::uint32_t factor : {2U, 1U}) {
      test::PlacedCluster cluster(256, factor);
      cluster.members = before.members;
      cluster.map = before.map;
      const RebalancePlan plan = cluster.rebalance();
      EXPECT_EQ(plan.copiesMoved(), 0U);
      EXPECT_EQ(plan.primariesChanged(), 0U);
      const test::Range copies = test::PlacedCluster::range(cluster.copies());
      EXPECT_LE(copies.most - copies.least, 1);
    }
  }
}

TEST(Resilience, SurvivalMovesExactlyThePartitionsAtRisk) {
  test::PlacedCluster cluster = inZones("aaab");
  cluster.settle();
  std::size_t inOneZone = 0;
  for (std::uint32_t p = 0; p < cluster.map.partitionCount(); ++p)
    if (cluster.zonesOf(PartitionId(p)) == 1) ++inOneZone;
  EXPECT_EQ(inOneZone, 16U);

  cluster.zonePriority = ZonePriority::Survival;
  EXPECT_EQ(cluster.settle(), 16U);
  for (const auto& [member, copies] : cluster.copies())
    EXPECT_NEAR(static_cast<double>(copies), cluster.zoneOf(member) == "b" ? 64 : 42.5, 0.5);
  EXPECT_EQ(test::PlacedCluster::range(cluster.primaries()).most, 16);
}

TEST(Resilience, AZoneThatRestartsKeepsItsCopies) {
  test::PlacedCluster cluster = inZones("aaab");
  cluster.zonePriority = ZonePriority::Survival;
  cluster.settle();
  cluster.member(4).standing = NodeStanding::Absent;
  EXPECT_EQ(cluster.settle(), 0U);
  cluster.leave(4);
  EXPECT_EQ(cluster.settle(), 64U);
}

TEST(Resilience, ASmallThirdZoneGetsOnlyItsShare) {
  test::PlacedCluster cluster = inZones("aaaabbbc");
  cluster.zonePriority = ZonePriority::Survival;
  cluster.settle();
  EXPECT_THAT(cluster.copies(), testing::Each(testing::Pair(testing::_, 24)));
}

TEST(Resilience, ChangingZonesSpreadsTheCopiesOverAllZones) {
  test::PlacedCluster cluster = inZones("aaaaaa");
  cluster.zonePriority = ZonePriority::Survival;
  cluster.settle();
  cluster.members = inZones("aabbcc").members;
  cluster.settle();
  for (std::uint32_t p = 0; p < 64; ++p) EXPECT_EQ(cluster.zonesOf(PartitionId(p)), 3U);
}

// These maps are balanced, but one partition of each is in a single zone.
TEST(Resilience, ASwapOfTwoCopiesSpreadsAPartitionOverZones) {
  for (const auto& [zones, text] : {std::pair("babbab", "612 635 324 456 513 246 312 235 456 514 124 136"),
                                    std::pair("bcaabac", "12 76 61 37 54 25 26 73 32 43 45 57 14 61"),
                                    std::pair("caba", "31 43 32 41 23 24 12 14")}) {
    Assignment owners;
    std::istringstream words(text);
    for (std::string word; words >> word;) {
      owners.emplace_back();
      for (const char digit : word)
        owners.back().push_back(test::node(std::stoul(std::string{digit})).member);
    }
    test::PlacedCluster cluster = inZones(zones, static_cast<std::uint32_t>(owners[0].size()));
    cluster.map = test::mapOf(owners);
    EXPECT_EQ(cluster.settle(), 2U) << zones;
  }
}

}  // namespace
}  // namespace clusterkit
