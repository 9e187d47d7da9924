#include <gtest/gtest.h>

#include "cluster/replication/serving_monitor.hpp"
#include "simulation/cluster.hpp"
#include "simulation/gray/gray_links.hpp"
#include "simulation/gray/gray_plan.hpp"

namespace clusterkit::sim {
namespace {

TEST(SimulatedCluster, IsFoundedByRealNodesFromEverySeed) {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const Plan plan(seed);
    Cluster cluster(plan, Trace::Echo::Silent);
    cluster.found();
    ASSERT_TRUE(cluster.verdict().holds()) << seed << ": " << cluster.verdict().violation()->invariant << ", "
                                           << cluster.verdict().violation()->detail;
    ASSERT_NE(cluster.leader(), nullptr);
    EXPECT_EQ(cluster.voters(*cluster.leader()).size(), plan.voters());
  }
}

// The delay grows in small steps, so Raft sees no silence. No client writes, so no request waits.
TEST(SimulatedCluster, ReplacesALeaderWhoseLinksGrowTooSlowForItsProbes) {
  using namespace std::chrono_literals;
  for (const Duration oneWay : {260ms, 290ms, 400ms, 700ms}) {
    GrayPlan plan(1, Backend::Raft);
    plan.cluster.nodes = 3;
    Cluster cluster(plan.cluster, Trace::Echo::Silent);
    Dice dice(1);
    GrayLinks links(cluster, dice);
    cluster.found();
    for (SimNode* node : cluster.running()) node->coordinator().serving().start();
    const MemberId slow = cluster.leader()->member();
    for (Duration delay = 10ms; delay <= oneWay; delay += 10ms) {
      for (const MemberId other : cluster.members())
        links.faults(slow, other).delay = links.faults(other, slow).delay = delay;
      cluster.runFor(50ms);
    }
    const auto isReplaced = [&] { return cluster.leader() != nullptr && cluster.leader()->member() != slow; };
    EXPECT_TRUE(cluster.runUntil(isReplaced, 6s)) << oneWay / 1ms << " ms";
    EXPECT_TRUE(cluster.verdict().holds());
  }
}

}  // namespace
}  // namespace clusterkit::sim
