// Nodes that find each other by names, by IPv6 and by IPv4, and clients that ask them where the nodes say.
#include <Poco/JSON/Array.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

std::string portOf(const std::string& address) { return address.substr(address.rfind(':')); }

// Listens on both wildcards, so that the test's client can use IPv4, and advertises `host` to other nodes.
void listenAs(TestNode& node, const std::string& host) {
  node.set("http.listen", "[::]" + portOf(node.address()));
  node.set("http.advertise", host + portOf(node.address()));
  node.set("transport.listen", "[::]" + portOf(node.transportAddress()));
}

TEST(Addresses, ANameAnIpv6AndAnIpv4NodeAreOneClusterAndRespondWhereTheySay) {
  TestCluster cluster;
  TestNode &named = cluster.add(), &six = cluster.add(), &four = cluster.add();
  named.set("http.listen", "localhost" + portOf(named.address()));
  named.set("transport.listen", "localhost" + portOf(named.transportAddress()));
  listenAs(six, "[::1]");
  six.set("cluster.seeds", "localhost" + portOf(named.address()));
  four.set("cluster.seeds", "[::1]" + portOf(six.address()));
  for (TestNode* node : {&named, &six, &four}) node->start();
  ASSERT_TRUE(eventually([&] { return cluster.allActive(3) && cluster.allVote(3) && cluster.balanced(3); }));

  const auto nodes = four.json("/nodes")->getArray("nodes");
  std::vector<std::string> addresses;
  for (unsigned i = 0; i < nodes->size(); ++i)
    addresses.push_back(nodes->getObject(i)->getValue<std::string>("ip"));
  EXPECT_THAT(addresses, testing::UnorderedElementsAre("localhost" + portOf(named.address()),
                                                       "[::1]" + portOf(six.address()), four.address()));
  for (const std::string& address : addresses) {
    const Finished response = runToEnd({cliPath(), "--address", address, "nodes"});
    EXPECT_EQ(response.exitCode, 0) << response.output;
    EXPECT_THAT(response.output, testing::HasSubstr("[::1]" + portOf(six.address())));
  }

  six.kill9();
  six.start();
  EXPECT_TRUE(eventually([&] { return six.ready() && cluster.allActive(3); }));
}

}  // namespace
}  // namespace clusterkit::test
