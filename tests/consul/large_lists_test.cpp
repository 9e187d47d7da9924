// Tests that large lists are serialized on the render thread, and that blocking queries on them behave as on
// small lists.
#include <algorithm>

#include "api/common/endpoint_call.hpp"
#include "api/common/list_size.hpp"
#include "consul_fixture.hpp"
#include "http/support/render_thread.hpp"
#include "support/eventually.hpp"

namespace clusterkit::consul {
namespace {

using http::test::hasRenderThread;

class ConsulLargeLists : public ConsulTest {
 protected:
  static constexpr std::size_t kMany = http::kMaxInlineEntries + 1;

  void set(const std::string& key) {
    cluster_.apply(ChangeConsulValues{{{ConsulChange::Kind::Set, key, "x"}}});
  }
  void fillTree() {
    for (std::size_t i = 0; i < kMany; ++i) set("big/" + std::to_string(i));
  }
  static std::size_t objectsIn(const RawResponse& response) {
    return static_cast<std::size_t>(std::ranges::count(response.body, '{'));
  }
};

TEST_F(ConsulLargeLists, OnlyALargeTreeIsWrittenOnTheRenderThread) {
  fillTree();
  set("small/a");
  EXPECT_EQ(objectsIn(get("kv/small/?recurse")), 1U);
  EXPECT_FALSE(hasRenderThread());
  const RawResponse all = get("kv/big/?recurse");
  EXPECT_EQ(objectsIn(all), kMany);
  EXPECT_EQ(indexOf(all), cluster_.state()->appliedIndex.value - 1);
  EXPECT_TRUE(hasRenderThread());
}

TEST_F(ConsulLargeLists, OnlyALargeTransactionIsParsedOnTheRenderThread) {
  const std::string transaction = R"([{"KV":{"Verb":"set","Key":"a","Value":"eA=="}}])";
  EXPECT_EQ(put("txn", transaction).status, 200);
  EXPECT_FALSE(hasRenderThread());
  EXPECT_EQ(put("txn", transaction + std::string(http::kMaxInlineBody, ' ')).status, 200);
  EXPECT_TRUE(hasRenderThread());
}

TEST_F(ConsulLargeLists, ABlockingQueryWaitsOnTheLoopUntilItsTreeChanges) {
  fillTree();
  const std::string target = "kv/big/?recurse&index=" + get("kv/big/?recurse").header("X-Consul-Index");
  EXPECT_EQ(objectsIn(get(target + "&wait=10ms")), kMany);
  RawClient watcher(server_.port());
  watcher.send(textOf("GET", target));
  ASSERT_TRUE(clusterkit::test::eventually([&] { return server_.stats().waiting == 1; }));
  set("other");
  set("big/new");
  EXPECT_EQ(objectsIn(watcher.receive().value()), kMany + 1);
}

TEST_F(ConsulLargeLists, OnlyALargeServiceIsWrittenOnTheRenderThread) {
  const auto add = [this](const std::string& name, std::size_t id) {
    const std::string notes(1000, 'n');
    return put("agent/service/register", R"({"Name":")" + name + R"(","ID":")" + name + std::to_string(id) +
                                             R"(","Check":{"TTL":"1h","Notes":")" + notes + "\"}}")
        .status;
  };
  for (std::size_t i = 0; i < 150; ++i) ASSERT_EQ(add("web", i), 200);
  ASSERT_EQ(add("db", 0), 200);
  EXPECT_THAT(bodyOf("health/service/db"), HasSubstr("db0"));
  EXPECT_FALSE(hasRenderThread());
  const std::string instances = bodyOf("health/service/WEB");
  EXPECT_THAT(instances, HasSubstr("web39"));
  EXPECT_TRUE(hasRenderThread());
  EXPECT_EQ(bodyOf("health/service/WEB"), instances);
  for (const char* list :
       {"agent/services", "agent/checks", "health/state/any", "agent/health/service/name/web"})
    EXPECT_THAT(bodyOf(list), HasSubstr("web39")) << list;
}

}  // namespace
}  // namespace clusterkit::consul
