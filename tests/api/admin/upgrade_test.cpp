// The operator's side of an upgrade over HTTP.
#include <gmock/gmock.h>

#include "api/support/api_fixture.hpp"

namespace clusterkit::http::test {
namespace {

using testing::HasSubstr;

class UpgradeApi : public ApiTest {
 protected:
  void restart(std::uint64_t number, const std::string& version) {
    NodeSpec spec = specOf(number);
    spec.boot = ++boot_;
    spec.version = version;
    ASSERT_TRUE(cluster_.apply(RejoinNode{spec, {}}).applied());
  }

 private:
  std::uint64_t boot_ = 100;
};

TEST_F(UpgradeApi, ShowsWhichNodesAreOlderAndFinishesOnlyWithoutThem) {
  restart(1, "0.9.0+level.8");
  restart(2, "0.9.0+level.8");
  const std::string before = R"({"level":7,"possible":7,"newest":8,"nodes":[)"
                             R"({"id":"node-1","version":"0.9.0+level.8","level":8,"status":"active"},)"
                             R"({"id":"node-2","version":"0.9.0+level.8","level":8,"status":"active"},)"
                             R"({"id":"node-3","version":"0.8.0+level.7","level":7,"status":"active"}]})";
  EXPECT_EQ(get("/v1/upgrade").body, before);
  const RawResponse early = post("/v1/upgrade/finish");
  expectError(early, 409, "upgrade_needed", "not_applied");
  EXPECT_THAT(early.body,
              HasSubstr("the upgrade cannot be finished: upgrade or remove node-3 (0.8.0+level.7)"));
  EXPECT_EQ(get("/v1/upgrade").body, before);
  restart(3, "0.9.0+level.8");
  EXPECT_THAT(post("/v1/upgrade/finish").body, HasSubstr(R"({"level":8,"possible":8,"newest":8,)"));
  EXPECT_EQ(post("/v1/upgrade/finish").status, 200) << "nothing is left to do";
}

TEST_F(UpgradeApi, TakesNoParameters) {
  expectError(get("/v1/upgrade?now=1"), 400, "invalid", "n/a");
  expectError(post("/v1/upgrade/finish?force=1"), 400, "invalid", "not_applied");
}

TEST_F(LonelyApiTest, ANodeWithoutAClusterHasNothingToUpgrade) {
  expectError(get("/v1/upgrade"), 503, "not_ready", "n/a");
}

}  // namespace
}  // namespace clusterkit::http::test
