// GET /v1/services/{name}?changes=true over HTTP, and filters that are repeated.
#include <gmock/gmock.h>

#include "api/common/list_size.hpp"
#include "api/support/api_fixture.hpp"
#include "base/json_body.hpp"
#include "http/support/gunzipped.hpp"
#include "http/support/render_thread.hpp"

namespace clusterkit::http::test {
namespace {

class ServiceChangesOverHttp : public ApiTest {
 protected:
  static constexpr const char* kWatch = "/v1/services/web?changes=true";

  ServiceChangesOverHttp() { cluster_.upgrade(); }

  void add(std::size_t count, std::uint32_t port = 80) {
    for (std::size_t i = 0; i < count; ++i) {
      ServiceRecord service;
      service.node = "node-1";
      service.spec = {"web", "web-" + std::to_string(i), "", port, {"eu"}, {}};
      ASSERT_TRUE(cluster_.apply(RegisterService{service}).applied());
    }
  }
  // Returns the target of the next poll.
  std::string watching(const std::string& filter = "") const {
    return kWatch + filter + "&since=" + JsonBody(get(kWatch + filter).body).requiredText("cursor");
  }
};

TEST_F(ServiceChangesOverHttp, SendsTheListThenNothingThenTheChange) {
  add(3);
  const JsonBody first(get(std::string(kWatch) + "&wait=5m").body);
  EXPECT_EQ(first.flag("full"), true);
  EXPECT_EQ(first.objects("instances").size(), 3U);
  const std::string target = watching();
  RawClient client(server_.port());
  client.send(test::get(target + "&wait=1m"));
  put("/v1/services/db/a", "{}");
  for (const char* wait : {"", "&wait=10ms"}) {
    const RawResponse unchanged = get(target + wait);
    EXPECT_EQ(unchanged.status, 204);
    for (const char* name : {"X-ClusterKit-Index", "X-ClusterKit-Cluster", "X-ClusterKit-Age-Ms"})
      EXPECT_NE(unchanged.header(name), "") << name;
  }
  request("DELETE", "/v1/services/web/web-1");
  EXPECT_THAT(
      client.receive().value_or(RawResponse()).body,
      testing::EndsWith(R"("full":false,"instances":[],"removed":[{"node":"node-1","id":"web-1"}]})"));
}

TEST_F(ServiceChangesOverHttp, RenewsTheCursorOfAWatcherWhoseInstancesHaveNotChanged) {
  add(3);
  const std::string target = watching("&tag=us");
  add(1, 81);
  const std::string body = get(target + "&wait=10ms").body;
  EXPECT_THAT(body, testing::EndsWith(R"("full":false,"instances":[],"removed":[]})"));
  EXPECT_EQ(get(kWatch + ("&tag=us&since=" + JsonBody(body).requiredText("cursor"))).status, 204);
}

TEST_F(ServiceChangesOverHttp, RefusesACursorThatTheNodeHasNotReached) {
  std::string target = watching();
  target.insert(target.find('-') + 1, "9999");
  expectError(get(target), 503, "not_ready", "n/a");
}

TEST_F(ServiceChangesOverHttp, OffloadsOnlyLargeDeltasAndFullLists) {
  add(2);
  const std::string early = watching();
  add(kMaxInlineEntries + 3);
  const std::string cursor = std::to_string(cluster_.state()->appliedIndex.value - 1);
  std::string late = early;
  late.replace(late.find('-') + 1, late.rfind('-') - late.find('-') - 1, cursor);
  EXPECT_EQ(JsonBody(get(late).body).objects("instances").size(), 1U);
  EXPECT_FALSE(hasRenderThread());
  const std::string all = gunzipped(get(early, kAcceptGzip).body);
  EXPECT_TRUE(hasRenderThread());
  EXPECT_EQ(all, get(early).body);
}

TEST_F(ServiceChangesOverHttp, ARepeatedFilterCountsOnce) {
  add(2);
  put("/v1/services/db/a", R"({"port":1,"tags":["eu"]})");
  EXPECT_EQ(get("/v1/prometheus-targets?service=web&service=db&service=web&tag=eu&tag=eu").body,
            get("/v1/prometheus-targets?service=web&service=db").body);
  EXPECT_EQ(get(watching("&tag=eu") + "&tag=eu").status, 204);
}

}  // namespace
}  // namespace clusterkit::http::test
