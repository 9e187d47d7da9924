// Removes a node that takes part in the request. The client must still get its response.
#include <gtest/gtest.h>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

void removeThroughItself(TestCluster& cluster, TestNode& node) {
  const HttpAnswer answer = node.send({.method = "DELETE", .target = "/v1/nodes/" + node.id()});
  EXPECT_EQ(answer.status, 200) << answer.body;
  EXPECT_EQ(node.process().waitExit(15s), 0) << node.log();
  EXPECT_NE(node.log().find("removed_from_cluster"), std::string::npos);
  EXPECT_EQ(cluster.leader().status(node.id()), "");
  EXPECT_TRUE(eventually([&] { return cluster.leader().put("after", "removal").status == 200; }));
}

TEST(Removal, AFollowerThatIsAskedToRemoveItselfAnswersAndEnds) {
  TestCluster cluster;
  cluster.startThree();
  TestNode& follower = cluster.follower();
  removeThroughItself(cluster, follower);
}

TEST(Removal, ALeaderThatIsAskedToRemoveItselfHandsOverAnswersAndEnds) {
  TestCluster cluster;
  cluster.startThree();
  removeThroughItself(cluster, cluster.leader());
}

TEST(Removal, RemovesTheLeaderWhenAFollowerIsAsked) {
  TestCluster cluster;
  cluster.startThree();
  TestNode& leader = cluster.leader();
  const HttpAnswer answer =
      cluster.follower().send({.method = "DELETE", .target = "/v1/nodes/" + leader.id()});
  EXPECT_EQ(answer.status, 200) << answer.body;
  EXPECT_EQ(leader.process().waitExit(15s), 0) << leader.log();
}

}  // namespace
}  // namespace clusterkit::test
