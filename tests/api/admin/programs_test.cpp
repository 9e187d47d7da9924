// Tests the route on which programs report their hooks.
#include <gmock/gmock.h>

#include <array>

#include "api/support/api_fixture.hpp"

namespace clusterkit::http::test {
namespace {

using testing::HasSubstr;

using ProgramsApi = ApiTest;

TEST_F(ProgramsApi, ListsAProgramBesideTheSinks) {
  EXPECT_EQ(get("/v1/sinks").body, R"({"sinks":[]})");
  const std::string report = R"({"handled":99999,"pending_calls":3,"failed_partitions":["partition-2"]})";
  EXPECT_EQ(put("/v1/programs/my-store_1.0?run=7", report).status, 200);
  EXPECT_EQ(get("/v1/sinks").body,
            R"({"sinks":[],"programs":[{"name":"my-store_1.0","state":"running","runs":1,"lag":0,)"
            R"("pending_calls":3,"failed_count":1,"failed_partitions":["partition-2"]}]})");
  for (int repeat = 0; repeat < 2; ++repeat)
    EXPECT_EQ(request("DELETE", "/v1/programs/my-store_1.0?run=7").status, 200);
  EXPECT_THAT(get("/v1/sinks").body, HasSubstr(R"("state":"down","runs":0)"));
}

TEST_F(ProgramsApi, RefusesABadReportByNameAndKeepsNothingOfIt) {
  const std::vector<std::array<std::string, 3>> refusals{
      {"a%0Ab", R"({"handled":1})", "letters, digits"},
      {std::string(65, 'a'), R"({"handled":1})", "up to 64"},
      {"a?run=1%202", R"({"handled":1})", "run '1 2'"},
      {"a", "{}", "handled"},
      {"a", R"({"calls":{}})", "map_index"},
      {"a", R"({"calls":{"map_index":1,"finished":[{"error":"no ID"}]}})", "id"},
      {"a", R"({"calls":{"map_index":1,"finished":[{"id":"x","failure":"misspelled"}]}})", "failure"},
      {"a", R"({"handled":-1})", "handled"},
      {"a", R"({"handled":1,"pending":1})", "pending"},
      {"a", R"({"handled":1,"pending_calls":4294967296})", "pending_calls"},
      {"a", R"({"handled":1,"failed_partitions":["7"]})", "such as partition-7"},
      {"a", R"({"handled":1,"errors":["no route"]})", "errors has more entries"},
      {"a", R"({"handled":1,"failed_count":1})", "failed_count = 1"},
      {"a", R"({"handled":1,"failed_partitions":["partition-1"],"failed_count":0})", "failed_count = 0"}};
  for (const auto& [target, body, message] : refusals) {
    const RawResponse response = put("/v1/programs/" + target, body);
    expectError(response, 400, "invalid", "not_applied");
    EXPECT_THAT(response.body, HasSubstr(message));
  }
  EXPECT_EQ(get("/v1/sinks").body, R"({"sinks":[]})");
}

TEST_F(ProgramsApi, RefusesMoreRunsThanTheLimit) {
  for (std::size_t run = 0; run < kMaxPrograms; ++run)
    ASSERT_EQ(put("/v1/programs/store?run=" + std::to_string(run), R"({"handled":1})").status, 200);
  expectError(put("/v1/programs/store", R"({"handled":1})"), 409, "quota_exceeded", "not_applied");
}

}  // namespace
}  // namespace clusterkit::http::test
