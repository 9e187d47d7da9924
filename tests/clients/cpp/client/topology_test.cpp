#include "clients/cpp/client/topology.hpp"

#include <gtest/gtest.h>

#include "base/cluster_generation.hpp"
#include "clients/cpp/client/map_follower.hpp"
#include "http/support/answering_server.hpp"
#include "support/eventually.hpp"

namespace clusterkit {
namespace {

Topology mapOf(ClusterId cluster, std::uint64_t index) {
  return {.cluster = cluster, .index = LogIndex(index), .partitions = {}, .nodes = {}};
}

TEST(Topology, GivesWayToALaterOneAndToAnotherCluster) {
  const ClusterId cluster = foundingId(1), founded = foundingId(std::uint64_t{7} << 32);
  EXPECT_TRUE(isNewer(mapOf(cluster, 9), mapOf(cluster, 8)));
  EXPECT_FALSE(isNewer(mapOf(cluster, 8), mapOf(cluster, 9)));
  EXPECT_TRUE(isNewer(mapOf(founded, 1), mapOf(cluster, 9)));
}

TEST(SharedArray, NamesOnlyTheReplacedElementsAndKeepsEarlierVersions) {
  SharedArray<int>::Changes all;
  for (std::uint32_t i = 0; i < 1000; ++i) all[i] = 1;
  const auto first = SharedArray<int>().with(all), last = first.with({{255, 2}, {256, 3}}).with({{999, 4}});
  EXPECT_EQ(last.changedSince(first), (std::vector<std::uint32_t>{255, 256, 999}));
  EXPECT_EQ(last.changedSince({}).size(), 1000U);
  EXPECT_EQ(first[256], 1);
  EXPECT_EQ(last[256], 3);
}

TEST(Topology, IsFollowedByItsChanges) {
  const auto map = [](const std::string& primary, const std::string& fields) {
    return http::jsonResponse("{" + fields + R"("cluster":{"id":"c100010001","partition_map":{"partitions":{
        "partition-0":{"id":"partition-0","primary_node":")" +
                              primary + R"("}}}}})");
  };
  const http::test::AnsweringServer node([&](const http::Request& request) {
    if (request.query.empty()) return map("a", R"("cursor":"one","full":true,)");
    if (request.query.starts_with("since=one&")) return map("b", R"("cursor":"two","full":false,)");
    return http::test::refusal(503, "no_leader");
  });
  MapFollower follower({node.address()}, nullptr);
  const std::chrono::minutes limit(1);
  EXPECT_TRUE(follower.mapThat([](const Topology& now) { return now.partitions[0].primary == "b"; }, limit));
}

TEST(Topology, FailsWithTheErrorOfANodeThatLacksTheRoute) {
  const http::test::AnsweringServer node(
      [](const http::Request&) { return http::test::refusal(404, "not_found"); });
  MapFollower follower({node.address()}, nullptr);
  EXPECT_TRUE(test::eventually([&] {
    try {
      follower.map({});
    } catch (const ClientError& error) {
      return error.code() == "not_found";
    }
    return false;
  }));
}

TEST(Topology, RefusesAChangeOfAPartitionThatItLacks) {
  const JsonBody body(
      R"({"cursor":"c","full":false,"cluster":{"id":"1","partition_map":{"partitions":{"partition-4":{}}}}})");
  EXPECT_EQ(parseMapUpdate({}, body, 5, {}).partitions.size(), 1U);
  EXPECT_THROW(parseMapUpdate({}, body, 4, {}), JsonError);
}

TEST(Topology, StaysWithTheRecoveredClusterWhenANodeWasLeftBehind) {
  const ClusterId cluster = foundingId(1), recovered = nextGeneration(cluster, 2).value();
  EXPECT_TRUE(isNewer(mapOf(recovered, 1000), mapOf(cluster, 9)));
  EXPECT_FALSE(isNewer(mapOf(cluster, 10), mapOf(recovered, 1000)));
}

}  // namespace
}  // namespace clusterkit
