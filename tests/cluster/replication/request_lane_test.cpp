#include "cluster/replication/request_lane.hpp"

#include <gtest/gtest.h>

#include "cluster/replication/scripted_cluster.hpp"

namespace clusterkit::test {
namespace {

TEST(RequestLane, SmallLeaderRequestsAndResponsesDoNotQueueBehindWrites) {
  ScriptedCluster cluster;
  ScriptedNode &leader = cluster.start(1), &follower = cluster.start(2);
  cluster.lead(1, 1);
  cluster.found();
  leader.transport.lanes.clear();
  follower.transport.lanes.clear();
  cluster.propose(2, SetValue{"key", "value", {}});
  follower.coordinator.leaderPath().ask("renew", follower.loop.now() + std::chrono::seconds(1),
                                        [](const Result<std::string>&) {});
  ASSERT_TRUE(cluster.runUntil([&] { return !leader.transport.lanes.empty(); }));
  EXPECT_EQ(follower.transport.lanes, (std::vector<std::uint32_t>{CK_LANE_LOG, CK_LANE_CONTROL}));
  EXPECT_EQ(leader.transport.lanes.front(), CK_LANE_CONTROL);
}

TEST(RequestLane, LargeLeaderRequestsDoNotDelayHeartbeats) {
  EXPECT_EQ(laneOfLeaderRequest(100'000), Lane::Log);
}

}  // namespace
}  // namespace clusterkit::test
