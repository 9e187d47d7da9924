// rebalance.follow: the health of an application decides which nodes own partitions.
#include <gtest/gtest.h>

#include "cluster_sim.hpp"

namespace clusterkit {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using test::ClusterSim;
using test::ClusterSimOptions;

class FollowedService : public testing::Test {
 protected:
  explicit FollowedService(std::uint32_t copies = 2) : sim_(options(copies), 4) {
    for (std::uint64_t n = 1; n <= 4; ++n) {
      ServiceRecord service;
      service.node = ClusterSim::spec(n).id;
      service.spec.service = service.spec.id = "kv";
      ServiceCheck& check = service.checks.emplace_back();
      check.spec.id = "kv";
      check.status = CheckStatus::Passing;
      EXPECT_TRUE(sim_.apply(RegisterService{service}).applied());
    }
    SetRebalancePolicy follow{sim_.state().rebalancePolicy.value_or(RebalancePolicy())};
    follow.policy.follow = "kv";
    EXPECT_TRUE(sim_.apply(follow).applied());
    sim_.run(seconds(2));
  }
  static ClusterSimOptions options(std::uint32_t copies) {
    ClusterSimOptions options;
    options.level = kNewestLevel;
    options.replicationFactor = copies;
    return options;
  }
  void set(std::uint64_t node, CheckStatus status) {
    EXPECT_TRUE(sim_.apply(SetCheckStatuses{ClusterSim::spec(node).id, {{"kv", status, ""}}}).applied());
  }

  ClusterSim sim_;
};

TEST_F(FollowedService, WhereItFailsTheNodeIsNoPrimaryAndAfterTheGraceNoOwner) {
  ASSERT_GT(sim_.primariesOf(3), 0U);
  const std::size_t copies = sim_.copiesOf(3);
  set(3, CheckStatus::Critical);
  EXPECT_TRUE(sim_.runUntil([this] { return sim_.primariesOf(3) == 0; }, milliseconds(100)));
  sim_.run(seconds(8));
  EXPECT_EQ(sim_.copiesOf(3), copies) << "it may come back";
  sim_.run(seconds(8));
  EXPECT_EQ(sim_.copiesOf(3), 0U);
  EXPECT_EQ(sim_.node(3).status, NodeStatus::Active);
  set(3, CheckStatus::Passing);
  sim_.run(seconds(4));
  EXPECT_EQ(sim_.copiesOf(3), copies);
}

struct FollowedServiceWithThreeCopies : FollowedService {
  FollowedServiceWithThreeCopies() : FollowedService(3) {}
};

TEST_F(FollowedServiceWithThreeCopies, FailsOverPastAReplicaThatIsStillCopying) {
  SetRebalancePolicy safe{sim_.state().rebalancePolicy.value_or(RebalancePolicy())};
  safe.policy.handoff = HandoffMode::Safe;
  ASSERT_TRUE(sim_.apply(safe).applied());
  const ClusterState before = sim_.state();
  for (const auto& entry : before.copies)
    for (const FillingOwner& copier : entry.value.filling)
      sim_.apply(ReportPartitionReady{entry.value.partition, copier.member, copier.order});
  ASSERT_TRUE(sim_.state().copies.empty());
  sim_.kill(2);
  sim_.run(seconds(3));
  sim_.restart(2);
  sim_.run(seconds(1));
  ASSERT_FALSE(sim_.state().copies.empty());
  ASSERT_GT(sim_.primariesOf(3), 0U);
  set(3, CheckStatus::Critical);
  EXPECT_TRUE(sim_.runUntil([this] { return sim_.primariesOf(3) == 0; }, seconds(1)));
  EXPECT_EQ(sim_.primariesOf(2), 0U);
}

TEST_F(FollowedService, AWarningOrAShortFailureMovesNoCopies) {
  const std::size_t rebalances = sim_.proposed<StartRebalance>();
  set(2, CheckStatus::Warning);
  sim_.run(seconds(15));
  EXPECT_GT(sim_.primariesOf(2), 0U);
  set(2, CheckStatus::Critical);
  sim_.run(seconds(5));
  set(2, CheckStatus::Passing);
  sim_.run(seconds(15));
  EXPECT_EQ(sim_.proposed<StartRebalance>(), rebalances);
}

TEST_F(FollowedService, WhenItFailsEverywhereNothingMoves) {
  const std::size_t rebalances = sim_.proposed<StartRebalance>();
  const auto before = sim_.map().assignment();
  for (std::uint64_t n = 1; n <= 4; ++n) set(n, CheckStatus::Critical);
  sim_.run(seconds(30));
  EXPECT_EQ(sim_.proposed<StartRebalance>(), rebalances);
  for (std::size_t p = 0; p < before.size(); ++p)
    EXPECT_EQ(sim_.map().assignment()[p].size(), before[p].size());
}

TEST_F(FollowedService, AnotherNodeThatDiesHasNoHeirAmongThoseWhereItFails) {
  set(2, CheckStatus::Critical);
  sim_.run(milliseconds(200));
  sim_.kill(3);
  ASSERT_TRUE(sim_.runUntil([this] { return sim_.node(3).status == NodeStatus::Down; }, seconds(5)));
  for (std::uint32_t p = 0; p < sim_.map().partitionCount(); ++p) {
    const auto owners = sim_.map().ownersOf(PartitionId(p));
    const bool other =
        std::any_of(owners.begin(), owners.end(), [](MemberId m) { return m.value == 1 || m.value == 4; });
    EXPECT_TRUE(!other || owners.front() != ClusterSim::member(2)) << p;
  }
}

TEST_F(FollowedService, AfterAFailureEverywhereTheOthersGetTheirGraceAgain) {
  const std::size_t copies = sim_.copiesOf(2);
  for (std::uint64_t n = 1; n <= 4; ++n) set(n, CheckStatus::Critical);
  sim_.run(seconds(30));
  set(1, CheckStatus::Passing);
  sim_.run(seconds(8));
  EXPECT_EQ(sim_.copiesOf(2), copies);
  sim_.run(seconds(8));
  EXPECT_EQ(sim_.copiesOf(2), 0U);
}

TEST_F(FollowedService, ANodeThatFailsForLongIsNoHeirWhileItsCopiesMove) {
  SetRebalancePolicy slow{*sim_.state().rebalancePolicy};
  slow.policy.handoff = HandoffMode::Acknowledged;
  ASSERT_TRUE(sim_.apply(slow).applied());
  set(1, CheckStatus::Critical);
  sim_.run(seconds(15));
  ASSERT_GT(sim_.copiesOf(1), 0U) << "nobody has acknowledged a copy";
  set(2, CheckStatus::Critical);
  sim_.run(seconds(1));
  EXPECT_EQ(sim_.primariesOf(1), 0U);
}

}  // namespace
}  // namespace clusterkit
