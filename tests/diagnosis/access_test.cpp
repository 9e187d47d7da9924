// What `clusterkit check` says about open clusters, host names and tokens.
#include <gmock/gmock.h>

#include "diagnosis/access_check.hpp"
#include "diagnosis/expiry.hpp"

namespace clusterkit::diagnosis {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::StartsWith;

ClusterResponse twoOpenNodes() {
  ClusterResponse cluster;
  for (const char* id : {"n1", "n2"}) {
    NodeResponse& node = cluster.nodes.emplace_back();
    node.id = id;
    node.access = "open";
  }
  return cluster;
}

TEST(AccessCheck, PrintsTheSameAdviceOnce) {
  ClusterResponse cluster = twoOpenNodes();
  EXPECT_TRUE(accessOf(cluster).warnings.empty());
  for (NodeResponse& node : cluster.nodes) node.exposure = "whoever reaches port 8080 can";
  const Subject subject = accessOf(cluster);
  EXPECT_EQ(subject.summary, "open");
  EXPECT_THAT(subject.warnings, ElementsAre(StartsWith("all nodes: whoever reaches port 8080 can")));
  EXPECT_TRUE(subject.findings.empty());
}

TEST(AccessCheck, ProposesOneLineWithTheNamesOfAllNodes) {
  ClusterResponse cluster = twoOpenNodes();
  cluster.nodes[0].uncheckedHosts.emplace();
  EXPECT_THAT(accessOf(cluster).warnings, ElementsAre(HasSubstr("'allowed_hosts = localhost'")));
  cluster.nodes[0].uncheckedHosts = std::vector<std::string>{"b.example.com"};
  cluster.nodes[1].uncheckedHosts = std::vector<std::string>{"a.example.com", "b.example.com"};
  EXPECT_THAT(accessOf(cluster).warnings,
              ElementsAre(HasSubstr("'allowed_hosts = a.example.com, b.example.com'")));
}

TEST(AccessCheck, NamesEachExpiringSecretOnce) {
  ClusterResponse cluster = twoOpenNodes();
  EXPECT_FALSE(expiryOf(cluster));
  cluster.nodes[0].expiringTokens = {{"shop", false, 3 * 86'400}};
  cluster.nodes[1].expiringTokens = {{"shop", false, 3 * 86'400}, {"shop", true, 30}};
  EXPECT_THAT(
      expiryOf(cluster).value_or(Subject()).warnings,
      ElementsAre(StartsWith("token 'shop' is in use, and expires in 3 days"),
                  StartsWith("the former secret of token 'shop' is still in use, and expires in 30 s")));
}

}  // namespace
}  // namespace clusterkit::diagnosis
