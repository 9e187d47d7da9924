// What the stores of applications tell their nodes, and what operators see of them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "api/support/api_fixture.hpp"

namespace clusterkit::http::test {
namespace {

using testing::HasSubstr;

class StoresApi : public ApiTest {
 protected:
  StoresApi() {
    cluster_.upgrade();
    RebalancePolicy policy;
    policy.handoff = HandoffMode::Safe;
    cluster_.apply(SetRebalancePolicy{policy});
  }

  RawResponse start(const std::string& body) const {
    return post("/v1/nodes/node-1/store?complete=true", body);
  }
  RawResponse startWithMark(const std::string& mark) const {
    return start(R"({"run":"5f","partition_count":4,"nodes":["node-1"],"marks":[)" + mark + "]}");
  }
};

TEST_F(StoresApi, HealthNamesAStoreThatCannotWrite) {
  ASSERT_EQ(start(R"({"run":"5f"})").status, 200);
  EXPECT_THAT(get("/v1/stores").body, HasSubstr(R"({"node":"node-1","state":"running")"));
  expectError(post("/v1/nodes/node-1/store/failure", R"({"run":"60","problem":"x"})"), 409, "stale_node",
              "not_applied");
  ASSERT_EQ(post("/v1/nodes/node-1/store/failure", R"({"run":"5f","problem":"the \"disk\" is full"})").status,
            200);
  for (const char* path : {"/v1/stores", "/health/detailed", "/cluster"})
    EXPECT_THAT(get(path).body, HasSubstr(R"(the store of node node-1 cannot write: the \"disk\" is full)"))
        << path;
  EXPECT_THAT(get("/metrics").body, HasSubstr("\nclusterkit_stores_failed 1\n"));
}

TEST_F(StoresApi, TheDataOfAnotherClusterIsRefusedUntilItIsAdopted) {
  const std::string mark =
      R"({"partition":0,"cluster":"7700000000000000","epoch":9,"holding":"complete","whole":[0]})";
  const RawResponse refused = startWithMark(mark);
  expectError(refused, 409, "foreign_data", "not_applied");
  EXPECT_THAT(refused.body, HasSubstr("run 'clusterkit adopt'"));
  EXPECT_EQ(post("/v1/stores/adopt").status, 200);
  EXPECT_EQ(startWithMark(mark).status, 200);
}

TEST_F(StoresApi, AHeartbeatSaysWhenTheOwnersHaveChanged) {
  const auto beat = [this] { return post("/v1/nodes/node-1/store/heartbeat", R"({"run":"5f"})").body; };
  const std::string first = beat();
  put("/v1/kv/color", "green");
  EXPECT_EQ(beat(), first);
  start(R"({"run":"5f"})");
  EXPECT_NE(beat(), first);
  EXPECT_THAT(post("/v1/nodes/node-2/store/heartbeat", R"({"run":"5f"})").body,
              HasSubstr("this is node node-1"));
}

TEST_F(StoresApi, BadInputIsNamed) {
  EXPECT_THAT(start(R"({"run":"soon"})").body,
              HasSubstr("run must be 1 to 16 hexadecimal digits other than 0, it is 'soon'"));
  EXPECT_THAT(startWithMark(R"({"partition":0,"cluster":"7","holding":"most"})").body,
              HasSubstr("holding must be complete, partial or dropped, it is 'most'"));
  EXPECT_THAT(startWithMark(R"({"partition":4,"cluster":"7","holding":"partial"})").body,
              HasSubstr("the mark of partition-4: there is no such partition"));
  EXPECT_THAT(startWithMark(R"({"partition":0,"cluster":"7","holding":"partial","whole":[1]})").body,
              HasSubstr("by its place in the list of nodes"));
  EXPECT_THAT(post("/v1/nodes/node-2/store/sync", R"({"primary":"node-1"})").body,
              HasSubstr("in_sync must be true or false"));
  EXPECT_EQ(post("/v1/stores/adopt?above=0").status, 400);
  EXPECT_THAT(post("/v1/partitions/promote").body, HasSubstr("add ?lose_writes=true"));
}

}  // namespace
}  // namespace clusterkit::http::test
