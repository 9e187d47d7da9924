// What another machine can do to a protected node through the routes that it may use.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

TEST(Protection, AnotherMachineCannotMakeASingleNodeDistrustItsData) {
  TestCluster cluster;
  TestNode& node = cluster.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  const std::string id = node.json("/v1/status")->getObject("cluster")->getValue<std::string>("id");
  const auto reportsOldCopy = [&] {
    return node.get("/v1/status").body.find("old copy") != std::string::npos;
  };
  // With the last header, a request over loopback counts as one from another machine.
  node.send({.target = "/v1/map",
             .headers = {{"X-ClusterKit-Cluster", id},
                         {"X-ClusterKit-Seen-Index", "999999"},
                         {"X-ClusterKit-Remote-Check", "true"}}});
  EXPECT_FALSE(reportsOldCopy());
  node.send({.target = "/v1/map",
             .headers = {{"X-ClusterKit-Cluster", id}, {"X-ClusterKit-Seen-Index", "999999"}}});
  EXPECT_TRUE(reportsOldCopy());
}

}  // namespace
}  // namespace clusterkit::test
