// Large JSON bodies are parsed on the render thread, and get the same responses as small ones.
#include <gmock/gmock.h>

#include "api/common/endpoint_call.hpp"
#include "api/support/api_fixture.hpp"
#include "http/support/render_thread.hpp"

namespace clusterkit::http::test {
namespace {

class LargeBodies : public ApiTest {
 protected:
  LargeBodies() { cluster_.upgrade(); }

  static std::string padded(std::string json, std::size_t bytes) {
    json.resize(bytes, ' ');
    return json;
  }

  void expectOffloadedAbove(std::size_t bytes, const std::string& method, const std::string& target,
                            const std::string& json) {
    EXPECT_EQ(request(method, target, padded(json, bytes)).status, 200);
    EXPECT_FALSE(hasRenderThread());
    EXPECT_EQ(request(method, target, padded(json, bytes + 1)).status, 200);
    EXPECT_TRUE(hasRenderThread());
  }
};

TEST_F(LargeBodies, OnlyALargeTransactionIsOffloaded) {
  expectOffloadedAbove(kMaxInlineBody, "POST", "/v1/kv", R"({"then":[{"put":"a","value":"1"}]})");
}

TEST_F(LargeBodies, OnlyALargeChangeOfAGroupIsOffloaded) {
  expectOffloadedAbove(kMaxInlineBody, "PUT", "/v1/groups/mail", R"({"tasks":["a","b"]})");
}

TEST_F(LargeBodies, AWorkersReportStaysOnTheLoopUpTo256KiB) {
  expectOffloadedAbove(std::size_t{256} * 1024, "POST", "/v1/groups/mail/workers/ann",
                       R"({"run":"1","partitions":2})");
}

TEST_F(LargeBodies, InvalidJsonIsRefusedAsInASmallBody) {
  const RawResponse refused = post("/v1/kv", padded(R"({"then":7})", kMaxInlineBody + 1));
  expectError(refused, 400, "invalid", "not_applied");
  EXPECT_EQ(refused.body, post("/v1/kv", R"({"then":7})").body);
}

TEST_F(LargeBodies, ARefusalThatDependsOnTheStatePassesABarrier) {
  expectError(post("/v1/nodes/node-9/store", padded("{}", kMaxInlineBody + 1)), 404, "not_found",
              "not_applied");
  EXPECT_EQ(cluster_.barriers(), 1);
}

}  // namespace
}  // namespace clusterkit::http::test
