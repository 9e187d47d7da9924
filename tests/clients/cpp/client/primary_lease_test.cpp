// How the responses of nodes renew the primary lease, and which calls of a Client depend on it.
#include "clients/cpp/client/primary_lease.hpp"

#include <gtest/gtest.h>

#include "clients/cpp/client/scripted_node.hpp"

namespace clusterkit::test {
namespace {

class PrimaryLeaseTest : public testing::Test {
 protected:
  // Applies a response with a map of index 5, in which node a has this status and node b is active.
  bool renew(Duration sentAt, const char* leaseMs, const std::string& status = "active",
             const char* index = "5") {
    http::ClientAnswer response;
    response.headers.add(http::kIndexHeader, index);
    if (leaseMs != nullptr) response.headers.add(http::kLeaseHeader, leaseMs);
    NodesById nodes;
    nodes["a"].status = status;
    nodes["b"].status = "active";
    const Topology map{
        .cluster = {}, .index = LogIndex(5), .partitions = {}, .nodes = std::make_shared<NodesById>(nodes)};
    return lease_.renew(MonotonicTime(sentAt), response, map);
  }
  bool permits(const std::string& node, Duration now) const {
    return lease_.permits(node, MonotonicTime(now));
  }
  bool expiresAt(const std::string& node, Duration end) const {
    return permits(node, end - 1ms) && !permits(node, end);
  }

  PrimaryLease lease_;
};

TEST_F(PrimaryLeaseTest, CountsFromTheStartOfTheRequestAndIsNeverShortened) {
  EXPECT_TRUE(renew(10s, "1500"));
  for (const char* little : {"399", "0", "soon"}) EXPECT_FALSE(renew(11s, little)) << little;
  EXPECT_TRUE(expiresAt("a", 11500ms));
}

TEST_F(PrimaryLeaseTest, AppliesToEveryNodeUntilTheLocalOneIsKnown) {
  renew(10s, "1500");
  EXPECT_FALSE(permits("a", 1h) || permits("b", 1h));
  EXPECT_TRUE(permits("", 1h)) << "an offline partition names nobody";
  lease_.setLocalNode("a");
  EXPECT_FALSE(permits("a", 1h));
  EXPECT_TRUE(permits("b", 1h));
}

TEST_F(PrimaryLeaseTest, IsNotRenewedForANodeThatIsSuspectOrDown) {
  renew(10s, "1500");
  for (const char* status : {"suspect", "down"}) EXPECT_TRUE(renew(11s, "1500", status));
  EXPECT_TRUE(expiresAt("a", 11500ms));
  EXPECT_TRUE(expiresAt("b", 12500ms));
  renew(12s, "1500");
  EXPECT_TRUE(expiresAt("a", 13500ms));
}

TEST_F(PrimaryLeaseTest, AppliesOnlyWhileResponsesHaveTheHeader) {
  EXPECT_TRUE(renew(10s, nullptr));
  EXPECT_TRUE(permits("a", 1h));
  renew(11s, "1500", "suspect");
  EXPECT_FALSE(permits("a", 11s));
  renew(12s, nullptr, "suspect");
  EXPECT_TRUE(permits("a", 1h));
}

TEST_F(PrimaryLeaseTest, IsNeitherRenewedNorLiftedByANodeThatIsBehind) {
  renew(10s, "1500");
  renew(11s, "1500", "active", "4");
  EXPECT_FALSE(renew(11s, nullptr, "active", "4"));
  EXPECT_TRUE(expiresAt("a", 11500ms));
}

TEST_F(PrimaryLeaseTest, ShortensThePollsAsItRunsOut) {
  const auto timesAt = [this](Duration now) {
    return std::pair(lease_.wait(5s, MonotonicTime(now)), lease_.grace(3s, MonotonicTime(now)));
  };
  using Times = std::pair<Duration, Duration>;
  EXPECT_EQ(timesAt(10s), Times(5s, 3s));
  renew(10s, "1500");
  EXPECT_EQ(timesAt(10s), Times(500ms, 500ms));
  EXPECT_EQ(timesAt(11200ms), Times(100ms, 400ms));
  EXPECT_EQ(timesAt(12s), Times(50ms, 3s));
}

// The only partition has the primary "a b", whose ID needs percent-encoding.
http::Response leasedMap(const std::string& sender, const std::string& leaseMs) {
  http::Response response = http::jsonResponse(R"({"cursor":"one","cluster":{"id":"100010000",
      "nodes":[{"id":"a b","ip":"h:1","status":"active"},{"id":"c","ip":"h:2","status":"active"}],
      "partition_map":{"partitions":{"partition-0":
          {"id":"partition-0","primary_node":"a b","replica_nodes":["c"],"epoch":7}}}}})");
  response.with(http::kNodeHeader, sender).with(http::kLeaseHeader, leaseMs);
  return response;
}

TEST(ClientLease, FailsEveryCallThatWouldNameTheLocalNodeAsPrimary) {
  ScriptedNode node;
  node.on("GET /v1/map", leasedMap("a%20b", "0"));
  const Partition earlier = Client({node.address()}, {.allowStalePrimary = true}).getPartition("k");
  const Client client({node.address()});
  EXPECT_EQ(errorCodeOf([&] { client.getPartition("k"); }), "stale_map");
  EXPECT_EQ(errorCodeOf([&] { client.getPrimary(earlier); }), "stale_map");
  EXPECT_EQ(errorCodeOf([&] { client.getNodes(earlier); }), "stale_map");
  EXPECT_EQ(errorCodeOf([&] { client.waitForOwners({}, 1min); }), "stale_map");
  EXPECT_EQ(client.getReplicas(earlier).size(), 1U);
  EXPECT_EQ(client.getNodes().size(), 2U);
}

TEST(ClientLease, NamesAnotherNodeWithoutALease) {
  ScriptedNode node;
  node.on("GET /v1/map", leasedMap("c", "0"));
  EXPECT_EQ(Client({node.address()}).getPartition("k").primary, "a b");
}

TEST(ClientLease, RepeatsTheFirstReadAtAnIdleNode) {
  for (const char* first : {"0", "900"}) {
    ScriptedNode node;
    node.on("GET /v1/map", leasedMap("a%20b", first));
    node.on("GET /v1/map?since=one", leasedMap("a%20b", "600000"));
    EXPECT_EQ(Client({node.address()}).getPartition("k").primary, "a b");
    EXPECT_EQ(node.count("GET /v1/map?since=one "), 1U) << "the repeated read does not wait";
  }
}

TEST(ClientLease, IsRenewedByAnotherNodeWhenTheLocalOneLags) {
  ScriptedNode local, other;
  local.on("GET /v1/map", leasedMap("a%20b", "0"));
  other.on("GET /v1/map", leasedMap("c", "600000"));
  const Client client({local.address(), other.address()});
  EXPECT_TRUE(eventually([&] { return errorCodeOf([&] { client.getPartition("k"); }) == "no error"; }));
}

}  // namespace
}  // namespace clusterkit::test
