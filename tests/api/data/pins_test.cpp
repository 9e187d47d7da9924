// Pins of primaries over HTTP.
#include <gmock/gmock.h>

#include "api/support/api_fixture.hpp"

namespace clusterkit::http::test {
namespace {

TEST_F(ApiTest, APinIsShownWithItsPartitionUntilItIsLifted) {
  cluster_.upgrade();
  const std::string before = get("/partitions").body;
  const RawResponse pinned = put("/v1/partitions/1/pin", R"({"node":"node-3"})");
  EXPECT_EQ(pinned.status, 200);
  EXPECT_THAT(pinned.body, testing::HasSubstr(R"("pinned_to":"node-3")"));
  for (const char* target : {"/partitions", "/cluster", "/v1/partitions/partition-1"})
    EXPECT_THAT(get(target).body, testing::HasSubstr(R"("pinned_to":"node-3")")) << target;
  EXPECT_EQ(request("DELETE", "/v1/partitions/1/pin").status, 200);
  EXPECT_EQ(get("/partitions").body, before);
}

TEST_F(ApiTest, APinThatCannotBeIsRefused) {
  cluster_.upgrade();
  expectError(put("/v1/partitions/1/pin", "{}"), 400, "invalid", "not_applied");
  expectError(put("/v1/partitions/1/pin", R"({"node":""})"), 400, "invalid", "not_applied");
  expectError(put("/v1/partitions/1/pin", R"({"node":"node-9"})"), 404, "not_found", "not_applied");
  expectError(put("/v1/partitions/9999/pin", R"({"node":"node-3"})"), 404, "not_found", "not_applied");
  cluster_.apply(DrainNode{MemberId(3)});
  expectError(put("/v1/partitions/1/pin", R"({"node":"node-3"})"), 409, "node_unavailable", "not_applied");
}

}  // namespace
}  // namespace clusterkit::http::test
