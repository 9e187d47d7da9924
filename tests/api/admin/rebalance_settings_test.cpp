// The settings of rebalancing over HTTP: any node shows and changes what the whole cluster has.
#include <gmock/gmock.h>

#include "api/support/api_fixture.hpp"

namespace clusterkit::http::test {
namespace {

using testing::HasSubstr;

constexpr const char* kPath = "/v1/rebalance/settings";

class RebalanceSettingsApi : public ApiTest {
 protected:
  RebalanceSettingsApi() {
    cluster_.upgrade();
    cluster_.apply(SetRebalancePolicy{});
  }
  RawResponse patch(const std::string& body, const std::string& query = "", const std::string& headers = "") {
    return request("PATCH", kPath + query, body, headers);
  }
  std::string version() const { return std::to_string(cluster_.state()->rebalancePolicy->version); }
  void expectRefusal(const std::string& body, const std::string& message) {
    const RawResponse response = patch(body);
    expectError(response, 400, "invalid", "not_applied");
    EXPECT_THAT(response.body, HasSubstr(message)) << body;
  }
};

TEST_F(RebalanceSettingsApi, AreShownAndChangedByTheirNamesInTheConfiguration) {
  EXPECT_EQ(get(kPath).body,
            R"({"delay":"200ms","grace":"10s","max_moves":8,"handoff":"immediate",)"
            R"("handoff_timeout":"5m","no_whole_owner":"wait","follow":"","even_after":"0s",)"
            R"("strict_zones":false,"mass_failure_grace":"0s","remove_after":"0s","version":)" +
                version() + "}");
  const RawResponse changed = patch(R"({"grace":"30s","max_moves":2,"handoff":"safe"})");
  EXPECT_EQ(changed.status, 200);
  EXPECT_EQ(changed.body, R"({"delay":"200ms","grace":"30s","max_moves":2,"handoff":"safe",)"
                          R"("handoff_timeout":"5m","no_whole_owner":"wait","follow":"","even_after":"0s",)"
                          R"("strict_zones":false,"mass_failure_grace":"0s","remove_after":"0s","version":)" +
                              version() + "}");
  EXPECT_EQ(get(kPath).body, changed.body);
}

TEST_F(ApiTest, SettingsCanBeWrittenBackAsTheyWereReadDuringAnUpgrade) {
  cluster_.apply(SetRebalancePolicy{});
  EXPECT_THAT(request("PATCH", kPath, R"({"grace":"30s","even_after":"0s"})").body,
              HasSubstr(R"("grace":"30s")"));
}

TEST_F(RebalanceSettingsApi, WhatIsWrongIsNamedWithWhatIsAllowed) {
  expectRefusal(R"({"gracee":"5s"})",
                "gracee = '5s' is not a setting, did you mean 'grace'?; allowed: delay, grace");
  expectRefusal(R"({"grace":"25h"})", "grace = '25h' is out of range; allowed: a duration with unit");
  expectRefusal(R"({"grace":30})", "grace = '30' is not a duration; allowed: a duration with unit");
  expectRefusal(R"({"grace":null})", "grace = 'null' is not a duration");
  expectRefusal(R"({"grace":{"s":[1]}})", "is not a duration");
  expectRefusal(R"({"max_moves":0})", "max_moves = '0' is out of range; allowed: a whole number, 1 to 10000");
  expectRefusal(R"({"max_moves":1.5})", "max_moves = '1.5' is not a number");
  expectRefusal(R"({"handoff":"save"})",
                "handoff = 'save' is unknown, did you mean 'safe'?; allowed: one of");
  expectRefusal("{}", "name a setting");
  expectRefusal("", "name a setting");
  expectRefusal("[]", "the body must be one JSON object");
  expectError(get(std::string(kPath) + "?x=1"), 400, "invalid", "n/a");
  EXPECT_EQ(cluster_.state()->rebalancePolicy->grace, std::chrono::seconds(10));
}

TEST_F(RebalanceSettingsApi, AChangeMayNameTheVersionItIsBasedOn) {
  const std::string seen = version();
  EXPECT_EQ(patch(R"({"grace":"30s"})", "?cas=" + seen).status, 200);
  const RawResponse late = patch(R"({"grace":"5s"})", "?cas=" + seen);
  expectError(late, 409, "version_conflict", "not_applied");
  EXPECT_THAT(late.body, HasSubstr("\"version\":" + version()));
}

TEST_F(RebalanceSettingsApi, ARepeatedChangeIsAppliedOnce) {
  const std::string key = "Idempotency-Key: once\r\n";
  EXPECT_EQ(patch(R"({"grace":"30s"})", "", key).status, 200);
  EXPECT_EQ(patch(R"({"grace":"40s"})").status, 200);
  EXPECT_THAT(patch(R"({"grace":"30s"})", "", key).body, HasSubstr(R"("grace":"40s")"));
  expectError(patch(R"({"grace":"50s"})", "", key), 409, "idempotency_conflict", "not_applied");
}

TEST_F(RebalanceSettingsApi, HandoffIsNotChangedUnderARebalance) {
  cluster_.plan.moves = {{PartitionId(1), {MemberId(1)}, {MemberId(2), MemberId(1)}, {MemberId(1)}}};
  ASSERT_EQ(patch(R"({"handoff":"acknowledged"})").status, 200);
  ASSERT_EQ(post("/v1/rebalance").status, 202);
  const RawResponse refused = patch(R"({"handoff":"safe"})");
  expectError(refused, 409, "rebalance_running", "not_applied");
  EXPECT_THAT(refused.body, HasSubstr("wait for its end, or cancel it"));
  EXPECT_EQ(patch(R"({"grace":"30s"})").status, 200);
}

TEST_F(LonelyApiTest, ANodeWithoutAClusterHasNoSettings) { expectError(get(kPath), 503, "not_ready", "n/a"); }

}  // namespace
}  // namespace clusterkit::http::test
