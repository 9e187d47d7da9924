// The public GroupRouter in front of nodes with maps of several ages.
#include <clusterkit/group_router.hpp>

#include <gmock/gmock.h>

#include <atomic>

#include "base/cluster_generation.hpp"
#include "clients/cpp/client/groups/group_map.hpp"
#include "http/support/answering_server.hpp"
#include "support/eventually.hpp"

namespace clusterkit {
namespace {

constexpr ClusterId kRoutedCluster = foundingId(0x1234'5678'0000'0000);

http::Response tasksAt(const std::string& worker, int version) {
  const std::string number = std::to_string(version);
  return http::jsonResponse(R"({"kind":"tasks","full":true,"cluster_id":")" + hex64(kRoutedCluster.value) +
                            R"(","cursor":"c","version":)" + number + R"(,"workers":[{"id":")" + worker +
                            R"(","address":"h:1"}],"partitions":[
        {"partition":"acme","state":"releasing","epoch":5,"worker":")" +
                            worker + R"("},{"partition":"kept","state":"reserved","epoch":4,"worker":"x"},
        {"partition":"gone","state":"releasing","epoch":3,"worker":"x","removed":true}]})");
}

TEST(GroupRouters, ApplyChangesToTheMapTheyHave) {
  const std::string cursor = "opaque";
  const http::test::AnsweringServer node([&](const http::Request& request) {
    if (request.query.empty())
      return http::jsonResponse(R"({"kind":"tasks","version":1,"full":true,"cursor":")" + cursor + R"(",
          "cluster_id":"7",
          "workers":[{"id":"w","address":"h:1"}],"partitions":[{"partition":"gone","state":"free"},
          {"partition":"acme","state":"held","epoch":1,"worker":"w"}]})");
    if (!request.query.ends_with(cursor)) return http::test::refusal(503, "no_leader");
    return http::jsonResponse(R"({"kind":"tasks","version":2,"full":false,"cursor":")" + cursor + R"(2",
        "cluster_id":"7",
        "workers":[{"id":"w","address":"h:2"}],"partitions":[],"removed_partitions":["gone"]})");
  });
  const GroupRouter router({node.address()}, "tenants");
  ASSERT_TRUE(test::eventually([&] { return !router.partitionOf("gone"); }));
  EXPECT_EQ(router.owner("acme").value_or(GroupOwner{}).address, "h:2");
}

TEST(GroupRouters, KnowTheOwnersOfTasksAndNeverGoBackToAnOlderMap) {
  std::atomic<bool> hasResponded = false;
  const http::test::AnsweringServer first([&](const http::Request&) {
    return hasResponded.exchange(true) ? http::test::refusal(503, "no_leader") : tasksAt("new", 9);
  });
  const http::test::AnsweringServer lagging([](const http::Request&) { return tasksAt("old", 8); });
  const GroupRouter router({first.address(), lagging.address()}, "tenants");
  ASSERT_TRUE(test::eventually([&] { return lagging.asked().size() >= 3; }));
  const GroupOwner owner = router.owner("acme").value_or(GroupOwner{});
  EXPECT_EQ(owner.worker, "new");
  EXPECT_EQ(owner.address, "h:1");
  EXPECT_EQ(owner.epoch, Epoch(5));
  EXPECT_FALSE(router.owner("kept"));
  EXPECT_EQ(router.partitionOf("kept"), "kept");
  EXPECT_FALSE(router.partitionOf("gone"));
  EXPECT_EQ(lagging.asked().at(1).query, "wait=3s&since=c");
}

TEST(GroupRouters, WaitForAGroupThatIsMissingAndThrowARefusal) {
  std::atomic<int> status = 403;
  const http::test::AnsweringServer node([&](const http::Request&) {
    if (status == 200) return tasksAt("pod", 1);
    return http::test::refusal(status, status == 403 ? "forbidden" : "not_found");
  });
  EXPECT_THROW(GroupRouter({node.address()}, "tenants"), ClientError);
  status = 404;
  const GroupRouter router({node.address()}, "tenants");
  EXPECT_EQ(router.problem().value_or(ClientError("none", "")).code(), "not_found");
  EXPECT_FALSE(router.owner("acme"));
  status = 200;
  EXPECT_TRUE(router.owner("acme", std::chrono::minutes(1)));
  EXPECT_FALSE(router.problem());
}

TEST(GroupRouters, PassOverTheMapsOfAGenerationThatWasLeftBehind) {
  const auto map = [](ClusterId cluster, std::uint64_t version) { return GroupMap{cluster, version, 0, {}}; };
  const ClusterId recovered = nextGeneration(kRoutedCluster, 1).value_or(ClusterId());
  EXPECT_TRUE(map(kRoutedCluster, 900).isOlderThan(map(recovered, 5)));
  EXPECT_FALSE(map(recovered, 5).isOlderThan(map(kRoutedCluster, 900)));
  EXPECT_FALSE(map(foundingId(~0ULL), 5).isOlderThan(map(recovered, 900))) << "founded anew";
}

}  // namespace
}  // namespace clusterkit
