// The client and real HTTP servers; the clusters behind them do as the test says.
#include <clusterkit/client.hpp>

#include <gtest/gtest.h>

#include "api/api.hpp"
#include "api/support/fake_backends.hpp"
#include "http/client/http_client.hpp"
#include "http/server/http_server.hpp"
#include "http/support/test_server.hpp"

namespace clusterkit {
namespace {

struct Node {
  explicit Node(http::IpFormat ipFormat = http::IpFormat::Address) : api(backends, ipFormat) {
    api.attach(server);
    server.start();
  }
  std::string address() const { return "127.0.0.1:" + std::to_string(server.port()); }

  http::test::FakeCluster cluster;
  http::test::FakeBackends backends{cluster};
  http::Api api;
  http::HttpServer server{http::test::onFreePort(), {&api}};
};

TEST(Client, AsksTheNextNodeWhenOneWasRemoved) {
  Node removed, member;
  removed.cluster.fail(facade::Failure{facade::FailureKind::Removed, "this node was removed"});
  Client client({removed.address(), member.address()});
  const std::uint64_t version = client.setData("k", "v");
  EXPECT_EQ(client.getData("k").value().version, version);
}

TEST(Client, KnowsWholeAddressesWhereTheMapHasOnlyPorts) {
  const Node node(http::IpFormat::Port);
  const Client client({node.address()});
  EXPECT_EQ(client.getNodes().front().ip, "127.0.0.1:8001");
}

// A second wait would double the time until the next node is asked.
TEST(Client, DoesNotAskASilentNodeAgainWhenItsConnectionWasKept) {
  http::test::TestServer node;
  http::HttpClient client("127.0.0.1:" + std::to_string(node.port()));
  ASSERT_EQ(client.get("/hello").status, 200);
  client.setTimeouts({.answer = std::chrono::milliseconds(100)});
  EXPECT_THROW(client.get("/keep"), http::ClientError);
  node.handler().takeKept();
  EXPECT_EQ(node.handler().seen(), (std::vector<std::string>{"GET /hello", "GET /keep"}));
}

}  // namespace
}  // namespace clusterkit
