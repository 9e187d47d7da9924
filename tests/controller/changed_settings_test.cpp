// The leader applies an operator's changes to a running cluster: more or fewer copies, more or fewer voters.
#include <gtest/gtest.h>

#include "cluster_sim.hpp"

namespace clusterkit {
namespace {

using std::chrono::seconds;
using test::ClusterSim;
using test::ClusterSimOptions;

class ChangedSettings : public testing::Test {
 protected:
  static ClusterSimOptions options() {
    ClusterSimOptions options;
    options.replicationFactor = 2;
    return options;
  }
  void copies(std::uint32_t factor) { change({.replicationFactor = factor}, 1); }
  void voters(std::uint32_t most) { change({.maxVoters = most}, 2); }
  std::size_t allCopies() const {
    std::size_t copies = 0;
    for (std::uint64_t n = 1; n <= 5; ++n) copies += sim_.copiesOf(n);
    return copies;
  }

  ClusterSim sim_{options(), 5};

 private:
  void change(const ChangeableFacts& settings, std::uint32_t field) {
    const Outcome outcome = sim_.apply(SetClusterSettings{settings, {field}, {}});
    ASSERT_TRUE(outcome.applied()) << outcome.message;
  }
};

TEST_F(ChangedSettings, MoreCopiesAreMadeAndFewerAreDropped) {
  sim_.run(seconds(3));
  ASSERT_EQ(allCopies(), 64U);
  copies(3);
  EXPECT_EQ(sim_.state().health.partitionsUnderReplicated, 32U);
  sim_.run(seconds(5));
  EXPECT_EQ(allCopies(), 96U);
  EXPECT_EQ(sim_.state().health.status, HealthStatus::Healthy);
  EXPECT_EQ(sim_.state().lastRebalance->rebalance.trigger, RebalanceTrigger::Manual);
  copies(1);
  sim_.run(seconds(5));
  EXPECT_EQ(allCopies(), 32U);
  // With more copies than nodes, every node has every partition.
  copies(7);
  sim_.run(seconds(5));
  EXPECT_EQ(allCopies(), 160U);
}

TEST_F(ChangedSettings, SurplusVotersBecomeLearnersOneAfterTheOtherAndTheLeaderStays) {
  sim_.run(seconds(3));
  ASSERT_EQ(sim_.voters(), 5U);
  voters(3);
  ASSERT_TRUE(sim_.runUntil([this] { return sim_.voters() == 3; }, seconds(1)));
  voters(1);
  sim_.run(seconds(3));
  EXPECT_EQ(sim_.voters(), 1U);
  EXPECT_EQ(sim_.consensus.leader, ClusterSim::member(1));
  EXPECT_EQ(sim_.consensus.find(ClusterSim::member(1))->vote, Vote::Voter);
  voters(5);
  sim_.run(seconds(3));
  EXPECT_EQ(sim_.voters(), 5U);
}

}  // namespace
}  // namespace clusterkit
