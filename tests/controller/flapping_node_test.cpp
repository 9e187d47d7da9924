// The controller delays the copies of a node that it holds back.
#include <gtest/gtest.h>

#include <algorithm>

#include "cluster_sim.hpp"

namespace clusterkit::test {
namespace {

TEST(FlappingNode, CopiesNothingUntilItHasStayedUp) {
  ClusterSim sim({}, 3);
  const auto ordersDuring = [&sim](Duration time) {
    sim.events.clear();
    sim.run(time);
    return std::ranges::count_if(sim.events, [](const auto& event) {
      const auto* change = std::get_if<PartitionChange>(&event->body);
      return change != nullptr && change->copyToNode == "node-3";
    });
  };
  for (int failure = 1; failure <= 5; ++failure) {
    sim.kill(3);
    sim.run(seconds(3));
    sim.heal(3);
    EXPECT_EQ(ordersDuring(seconds(2)), failure <= 2 ? 32 : 0) << failure;
    EXPECT_EQ(sim.node(3).status, NodeStatus::Active);
  }
  EXPECT_EQ(ordersDuring(seconds(35)), 0);
  EXPECT_EQ(ordersDuring(seconds(10)), 32) << "the third hold lasts 40 s";
  EXPECT_FALSE(sim.node(3).heldBack);
}

}  // namespace
}  // namespace clusterkit::test
