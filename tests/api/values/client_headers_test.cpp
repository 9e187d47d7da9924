// The headers by which a client names its cluster and its path, and the limits that protect its writes.
#include <gmock/gmock.h>

#include <deque>

#include "api/values/values_api.hpp"
#include "base/cluster_generation.hpp"
#include "base/text.hpp"
#include "support/eventually.hpp"

namespace clusterkit::http::test {
namespace {

using testing::HasSubstr;

class ClientHeaders : public ValuesApi {
 protected:
  static std::string expecting(ClusterId id, std::uint64_t seen) {
    return "X-ClusterKit-Cluster: " + hex64(id.value) +
           "\r\nX-ClusterKit-Seen-Index: " + std::to_string(seen) + "\r\n";
  }
};

TEST_F(ClientHeaders, RefuseAnotherClusterAndAGenerationThatWasLeftBehind) {
  const ClusterId own = cluster_.state()->facts->id, later = nextGeneration(own, 1).value();
  expectError(put("/v1/kv/a", "x", expecting(ClusterId(~own.value), 0)), 503, "wrong_cluster", "not_applied");
  expectError(put("/v1/kv/a", "x", expecting(later, 6'000'000)), 503, "wrong_cluster", "not_applied");
  expectError(put("/v1/kv/a", "x", "X-ClusterKit-Cluster: prod\r\n"), 400, "invalid", "not_applied");
  expectError(put("/v1/kv/a", "x", expecting(later, 0)), 503, "wrong_cluster", "not_applied");
  expectError(put("/v1/kv/a", "x", expecting(ClusterId(own.value ^ 1U), 6'000'000)), 503, "wrong_cluster",
              "not_applied");
  EXPECT_TRUE(cluster_.writes().empty());
  EXPECT_EQ(put("/v1/kv/a", "x", expecting(later, 1)).status, 200) << "an older backup was restored";
  EXPECT_EQ(put("/v1/kv/a", "x", expecting(own, 6'000'000)).status, 200) << "this node lags";
}

TEST_F(ClientHeaders, RestoreOnlyAPathThatNormalizationExplains) {
  EXPECT_THAT(put("/v1/kv/b", "x", "X-ClusterKit-Path: /v1/kv/%2Fa%2F..%2Fb\r\n").body,
              HasSubstr(R"("key":"/a/../b")"));
  for (const std::string path :
       {"/v1/kv/c", "/v1/kv/b%3Fx", "v1/kv/b", "/v1/kv/%zz/../b", "/../../v1/kv/b", ""})
    expectError(put("/v1/kv/b", "x", "X-ClusterKit-Path: " + path + "\r\n"), 400, "invalid", "not_applied");
  EXPECT_EQ(get("/v1/kv/b").status, 404);
}

TEST_F(ClientHeaders, DeleteIgnoresABody) {
  set("a", "x");
  EXPECT_EQ(request("DELETE", "/v1/kv/a", std::string(5000, 'x')).status, 200);
  EXPECT_EQ(get("/v1/kv/a").status, 404);
}

TEST_F(ClientHeaders, ASyntaxErrorSaysWhatWasExpected) {
  const auto response = post("/v1/kv", R"({"a" 1})");
  EXPECT_EQ(response.status, 400);
  EXPECT_THAT(response.body, HasSubstr("the JSON is invalid: expected ':'"));
}

TEST_F(ClientHeaders, ABodyWithTooManyValuesIsRefusedBeforeItsEnd) {
  std::string body = R"({"then":[)";
  for (int i = 0; i < 200'000; ++i) body += "{},";
  for (const auto& response :
       {post("/v1/kv", body), put("/v1/groups/mail", body), post("/v1/groups/mail/workers/ann", body)}) {
    EXPECT_EQ(response.status, 400);
    EXPECT_THAT(response.body, HasSubstr("the JSON has more than"));
  }
}

class CrowdedWatches : public ApiTest {
 protected:
  static ServerOptions limited() {
    ServerOptions options;
    options.maxConnectionsPerSource = 128;
    return options;
  }
  CrowdedWatches() : ApiTest(FakeCluster::Start::ThreeNodes, limited()) {}
};

TEST_F(CrowdedWatches, LeaveConnectionsForWritesAndStillGetTheirChanges) {
  const auto pollOf = [this](const std::string& key) {
    return "/v1/watch?wait=5m&key=" + key +
           "&cursor=" + JsonBody(get("/v1/watch?key=" + key).body).requiredText("cursor");
  };
  const auto onlyWatchersAreOpen = [this] {
    return clusterkit::test::eventually(
        [this] { return server_.stats().waiting == 126 && server_.stats().open == 126; });
  };
  const std::string quiet = pollOf("quiet"), late = pollOf("late");
  std::deque<RawClient> watchers;
  for (int i = 0; i < 126; ++i)
    watchers.emplace_back(server_.port()).send("GET " + quiet + " HTTP/1.1\r\nHost: test\r\n\r\n");
  ASSERT_TRUE(onlyWatchersAreOpen());
  expectError(get(late), 429, "too_many_requests", "n/a");
  EXPECT_EQ(put("/v1/kv/late", "news").status, 200);
  ASSERT_TRUE(onlyWatchersAreOpen());
  EXPECT_THAT(get(late).body, HasSubstr("news"));
}

}  // namespace
}  // namespace clusterkit::http::test
