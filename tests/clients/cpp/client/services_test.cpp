// The checks that the client describes arrive as it has meant them.
#include <gtest/gtest.h>

#include <clusterkit/services.hpp>

#include "api/api.hpp"
#include "api/support/fake_backends.hpp"
#include "cluster/model/services.hpp"
#include "http/server/http_server.hpp"
#include "http/support/test_server.hpp"

namespace clusterkit {
namespace {

TEST(ServicesClient, RegistersEveryOptionOfACheck) {
  http::test::FakeCluster cluster;
  cluster.upgrade();
  http::test::FakeBackends backends{cluster};
  http::Api api{backends};
  http::HttpServer server{http::test::onFreePort(), {&api}};
  api.attach(server);
  server.start();

  const NewCheck grpc{.grpc = "web:9000/orders",
                      .tls = true,
                      .serverName = "inside",
                      .anyCertificate = true,
                      .successesBeforePassing = 2,
                      .failuresBeforeWarning = 3,
                      .failuresBeforeCritical = 4,
                      .outputBytes = 5};
  Services({"127.0.0.1:" + std::to_string(server.port())})
      .add({.name = "web", .checks = {grpc, {.http = "http://web/", .noRedirects = true}}});

  const auto state = cluster.state();
  const std::vector<ServiceCheck> checks = findInstances(*state, {"web"}).at(0).service->checks;
  const CheckSpec& first = checks.at(0).spec;
  EXPECT_EQ(first.kind, CheckKind::Grpc);
  EXPECT_EQ(first.target, "web:9000/orders");
  EXPECT_TRUE(first.tls && first.anyCertificate);
  EXPECT_EQ(first.serverName, "inside");
  EXPECT_EQ(first.successesBeforePassing, 2u);
  EXPECT_EQ(first.failuresBeforeWarning, 3u);
  EXPECT_EQ(first.failuresBeforeCritical, 4u);
  EXPECT_EQ(first.outputBytes, 5u);
  EXPECT_TRUE(checks.at(1).spec.noRedirects);
}

}  // namespace
}  // namespace clusterkit
