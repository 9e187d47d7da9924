// Random joins, failures, restarts, drains and changes of leader. ClusterSim checks every move and every
// vote. Once all nodes are up again, the cluster must become healthy and balanced.
#include <gtest/gtest.h>

#include <random>

#include "cluster_sim.hpp"

namespace clusterkit {
namespace {

using std::chrono::milliseconds;
using std::chrono::minutes;
using std::chrono::seconds;
using test::ClusterSim;
using test::ClusterSimOptions;

class RandomControllerLives : public ::testing::TestWithParam<std::uint64_t> {};
INSTANTIATE_TEST_SUITE_P(Seeds, RandomControllerLives, ::testing::Range<std::uint64_t>(1, 9));

TEST_P(RandomControllerLives, EndWholeAndBalanced) {
  std::mt19937_64 random(GetParam());
  ClusterSimOptions options;
  options.replicationFactor = static_cast<std::uint32_t>(1 + random() % 3);
  options.rebalance.handoff = random() % 2 ? HandoffMode::Immediate : HandoffMode::Acknowledged;
  options.rebalance.handoffTimeout = seconds(3);
  options.rebalance.grace = seconds(3);
  ClusterSim sim(options, 3);
  std::uint64_t nodes = 3;
  for (int step = 0; step < 12; ++step) {
    const std::uint64_t n = 2 + random() % (nodes - 1);
    switch (random() % 6) {
      case 0:
      case 1:
        if (nodes < 7) {
          ++nodes;
          sim.join(nodes, "zone-" + std::to_string(nodes % 2));
        }
        break;
      case 2:
        if (sim.dead.empty()) sim.kill(n);  // one at a time: the quorum is another test's business
        break;
      case 3:
        if (sim.dead.contains(ClusterSim::member(n))) sim.restart(n);
        break;
      case 4: sim.controller.onBecomeLeader(sim.state(), sim.consensus, std::nullopt, sim.nowPair()); break;
      case 5:
        (void)sim.apply(random() % 2 ? CommandBody(DrainNode{ClusterSim::member(n)})
                                     : CommandBody(UndrainNode{ClusterSim::member(n)}));
        break;
    }
    sim.run(milliseconds(200 + static_cast<std::int64_t>(random() % 5000)));
  }
  for (std::uint64_t n = 2; n <= nodes; ++n) {
    if (sim.dead.contains(ClusterSim::member(n))) sim.restart(n);
    (void)sim.apply(UndrainNode{ClusterSim::member(n)});
  }
  const auto quiet = [&] {
    return !sim.state().rebalance && sim.state().health.status == HealthStatus::Healthy;
  };
  sim.run(minutes(6));  // longer than any hold
  ASSERT_TRUE(sim.runUntil(quiet, minutes(2)));
  const double share = 32.0 * std::min<double>(options.replicationFactor, static_cast<double>(nodes)) /
                       static_cast<double>(nodes);
  for (std::uint64_t n = 1; n <= nodes; ++n) {
    EXPECT_EQ(sim.node(n).status, NodeStatus::Active);
    EXPECT_NEAR(static_cast<double>(sim.copiesOf(n)), share, 1.0);
  }
  EXPECT_EQ(sim.voters(), nodes >= 5 ? 5u : 3u);
}

}  // namespace
}  // namespace clusterkit
