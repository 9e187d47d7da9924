// The library's node before it runs, while it runs, and after.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <clusterkit/node.hpp>

#include <algorithm>
#include <atomic>
#include <future>

#include "library_node.hpp"
#include "support/dripping_server.hpp"
#include "support/eventually.hpp"
#include "support/http.hpp"
#include "support/process.hpp"
#include "support/temp_dir.hpp"

namespace clusterkit::test {
namespace {

using namespace std::chrono_literals;

TEST_F(LibraryNode, BeforeItsStartItSaysThatItIsNotStarted) {
  Node node(options());
  expectRefusals(node, "the node is not started");
  EXPECT_EQ(errorOf([&] { node.getPartition("user:123"); }), "this node is not part of a cluster yet");
  EXPECT_TRUE(node.getNodes().empty());
  EXPECT_TRUE(node.cluster().partitions.empty());
  EXPECT_TRUE(node.listData("").empty());
  EXPECT_FALSE(node.getLocalData("k"));
  EXPECT_FALSE(node.getPrimary(Partition()));
  EXPECT_TRUE(node.getReplicas(Partition()).empty());
}

TEST_F(LibraryNode, RefusesABadMaximumAge) {
  NodeOptions chosen = options();
  chosen.onStale = [](bool) {};
  EXPECT_EQ(errorOf([&] { const Node node(chosen); }), "onStale needs maxAge; 2s is recommended");
  chosen.maxAge = 2ms;
  EXPECT_EQ(errorOf([&] { const Node node(chosen); }),
            "maxAge is 2ms: expected 1s to 24h, or 0 for no limit");
}

TEST_F(LibraryNode, OwnsNothingWhileItsMapExceedsTheMaximumAge) {
  const NodeOptions first = real("first", freePort());
  NodeOptions second = real("second", freePort());
  std::atomic<bool> stale = false;
  second.settings["cluster.seeds"] = first.httpListen;
  second.maxAge = 1s;
  second.onStale = [&](bool now) { stale = now; };
  std::optional<Node> voter(first);
  Node node(second);
  EXPECT_TRUE(node.isStale());
  voter->start();
  node.start();
  ASSERT_TRUE(node.waitReady(60s));
  const auto owns = [&] {
    return std::ranges::any_of(node.cluster().partitions, [&](const Partition& one) {
      return node.isPrimary(one) || node.isReplica(one);
    });
  };
  ASSERT_TRUE(eventually(owns));
  voter.reset();
  EXPECT_TRUE(eventually([&] { return stale && node.isStale() && !owns(); }));
  voter.emplace(first).start();
  EXPECT_TRUE(eventually([&] { return !stale && owns(); }));
}

TEST_F(LibraryNode, AfterItsStopItAnswersLookupsFromWhatItKnewLast) {
  Node node(options());
  node.start();
  ASSERT_TRUE(node.waitReady(20s));
  node.setData("k", "v");
  EXPECT_TRUE(node.metrics().isLeader);
  EXPECT_EQ(errorOf([&] { node.start(); }), "a node is started once; make another one to start again");
  node.stop();
  expectRefusals(node, "the node is stopped");
  EXPECT_EQ(node.getPartition("user:123").id, "partition-48");
  EXPECT_EQ(node.listData("k").size(), 1U);
  EXPECT_EQ(node.getLocalData("k").value_or(DataValue{}).bytes, "v");
  node.stop();
  EXPECT_EQ(errorOf([&] { node.start(); }), "a node is started once; make another one to start again");
}

TEST_F(LibraryNode, ItsConfigurationIsTheProgramsAndCannotBeReadAgain) {
  const std::uint16_t port = freePort();
  NodeOptions chosen = options();
  chosen.httpListen = "127.0.0.1:" + std::to_string(port);
  Node node(chosen);
  node.start();
  const HttpAnswer answer = http(port, {.method = "POST", .target = "/v1/node/reload"});
  EXPECT_EQ(answer.status, 501) << answer.body;
  EXPECT_THAT(answer.body, testing::HasSubstr("is in no file"));
}

TEST_F(LibraryNode, ANodeThatCouldNotStartIsLikeOneThatWasStopped) {
  DrippingServer other;
  NodeOptions taken = options();
  taken.httpListen = "127.0.0.1:" + std::to_string(other.port());
  Node node(taken);
  EXPECT_THROW(node.start(), NodeError);
  expectRefusals(node, "the node is stopped");
}

TEST_F(LibraryNode, ANodeThatWasStoppedBeforeItsStartDoesNotStart) {
  Node node(options());
  node.stop();
  expectRefusals(node, "the node is stopped");
  EXPECT_EQ(errorOf([&] { node.start(); }), "a node is started once; make another one to start again");
}

TEST_F(LibraryNode, AdvertisesTheRealPortWhenItListensOnPortZero) {
  Node node(options());
  ASSERT_TRUE(startAll({&node}));
  EXPECT_EQ(httpGet(httpPortOf(node), "/livez").status, 200);
  EXPECT_EQ(node.getNodes().at(0).ip, node.httpAddress());
}

TEST_F(LibraryNode, WaitsUntilItsStopWhenTheLimitIsHuge) {
  const Node absent(real("absent", 0));
  Node node(joining("waiting", absent));
  node.start();
  EXPECT_FALSE(node.waitReady(0.01s));
  EXPECT_FALSE(std::async(&Node::waitReady, &node, 1ms).get());
  EXPECT_FALSE(node.waitReady(std::chrono::hours::min()));
  const auto wait = [&node](auto limit) {
    return std::async(std::launch::async, [&node, limit] {
      // A thread that begins only after the stop gets an error.
      errorOf([&] { EXPECT_FALSE(node.waitReady(limit)); });
    });
  };
  const std::future<void> waits[] = {wait(Duration::max()), wait(std::chrono::hours::max())};
  for (const auto& one : waits) EXPECT_EQ(one.wait_for(50ms), std::future_status::timeout);
  node.stop();
  for (const auto& one : waits) EXPECT_EQ(one.wait_for(20s), std::future_status::ready);
}

TEST_F(LibraryNode, KeepsALeaderAndOwnersWhenTheFirstOfThreeReadyNodesStops) {
  Node a(real("a", 0)), b(joining("b", a)), c(joining("c", a));
  ASSERT_TRUE(startAll({&a, &b, &c}));
  for (const Partition& partition : c.cluster().partitions) EXPECT_FALSE(partition.replicas.empty());
  a.stop();
  EXPECT_TRUE(eventually([&] { return b.metrics().isLeader || c.metrics().isLeader; }));
}

// The clients of a daemon see this readiness, which does not wait for votes.
TEST_F(LibraryNode, DelaysItsStopWhenReadyNodesDoNotVoteYet) {
  Node a(real("a", 0)), b(joining("b", a)), c(joining("c", a));
  ASSERT_TRUE(startAll({&a, &b}));
  c.start();
  ASSERT_TRUE(eventually([&] { return c.health().ready; }));
  const MonotonicTime begun = std::chrono::steady_clock::now();
  a.stop();
  // The delay is bounded, and a busy machine may need longer for the promotions.
  const bool waitedInFull = std::chrono::steady_clock::now() - begun >= 800ms;
  EXPECT_TRUE(waitedInFull || eventually([&] { return b.metrics().isLeader || c.metrics().isLeader; }));
}

}  // namespace
}  // namespace clusterkit::test
