// With handoff = safe, a rebalance finishes only when the new owners have reported their copies.
#include "cluster_sim.hpp"

namespace clusterkit {
namespace {

using test::ClusterSim;
using test::seconds;

class SafeRebalance : public testing::Test {
 protected:
  SafeRebalance()
      : sim_({.partitions = 4,
              .replicationFactor = 2,
              .rebalance = {.handoff = HandoffMode::Safe, .handoffTimeout = seconds(2)},
              .level = kNewestLevel},
             3) {
    reportAll();
    sim_.join(4);
    sim_.runUntil([this] { return sim_.state().rebalance.has_value(); }, seconds(10));
  }
  LogIndex plan() const { return sim_.state().rebalance ? sim_.state().rebalance->plan : LogIndex(); }
  void reportAll() {
    while (const auto* copies = sim_.state().copies.first()) {
      const auto [partition, filling] = std::pair(copies->value.partition, copies->value.filling);
      if (filling.empty()) break;
      for (const FillingOwner& copier : filling)
        sim_.apply(ReportPartitionReady{partition, copier.member, copier.order});
    }
  }

  ClusterSim sim_;
};

TEST_F(SafeRebalance, WaitsForCopiesWithoutBeginningAnew) {
  const LogIndex first = plan();
  ASSERT_TRUE(first);
  sim_.run(seconds(20));
  EXPECT_EQ(plan(), first);
  reportAll();
  sim_.run(seconds(1));
  EXPECT_FALSE(plan());
  EXPECT_GT(sim_.copiesOf(4), 0u);
}

TEST_F(SafeRebalance, GivesWayToAPlanForOtherNodes) {
  const LogIndex first = plan();
  ASSERT_TRUE(first);
  sim_.run(seconds(1));
  sim_.join(5);
  sim_.run(seconds(10));
  EXPECT_NE(plan(), first);
}

}  // namespace
}  // namespace clusterkit
