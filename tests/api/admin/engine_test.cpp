// What the API shows of a cluster whose consensus runs on an outside engine.
#include <gmock/gmock.h>

#include "api/support/api_fixture.hpp"
#include "api/support/on_an_engine.hpp"

namespace clusterkit::http::test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class EngineApi : public ApiTest {
 protected:
  EngineApi() { putOnEngine(cluster_, etcdWith()); }
};

TEST_F(EngineApi, StatusNamesTheEngineAndMembersWithoutVotes) {
  EngineStatus engine = etcdWith();
  engine.copies = 2;
  engine.holders = {MemberId(1), MemberId(3)};
  putOnEngine(cluster_, engine);
  EXPECT_THAT(get("/v1/status").body,
              HasSubstr(R"("voters":[],"learners":[],"members":["node-1","node-2","node-3"],)"
                        R"("engine":{"name":"etcd","quorum_outside":true,"up":true,"failover_ms":5000,)"
                        R"("disks_per_write":2,"lease_holders":["node-1","node-3"]})"));
  EXPECT_THAT(get("/v1/nodes/node-2").body, HasSubstr(R"("role":"follower")"));
  EXPECT_THAT(get("/consensus/stats").body,
              AllOf(HasSubstr(R"("num_peers":2)"), HasSubstr(R"("num_learners":0)")));
}

TEST_F(EngineApi, AProblemIsInReadinessHealthAndMetrics) {
  EXPECT_EQ(get("/ready").status, 200);
  EXPECT_THAT(get("/metrics").body, AllOf(HasSubstr("clusterkit_engine_up{engine=\"etcd\"} 1"),
                                          Not(HasSubstr("clusterkit_engine_problem"))));
  putOnEngine(cluster_, etcdWith(EngineProblem::Full, "etcd is full: compact it"));
  const RawResponse ready = get("/ready");
  EXPECT_EQ(ready.status, 503);
  EXPECT_THAT(ready.body, HasSubstr(R"("message":"etcd is full: compact it")"));
  EXPECT_THAT(get("/health/detailed").body,
              AllOf(HasSubstr(R"("up":false,"problem":"full")"), HasSubstr(R"("status":"critical")"),
                    HasSubstr(R"("reasons":["etcd is full: compact it")")));
  EXPECT_THAT(get("/metrics").body,
              AllOf(HasSubstr("clusterkit_engine_up{engine=\"etcd\"} 0"),
                    HasSubstr("clusterkit_engine_problem{engine=\"etcd\",problem=\"full\"} 1")));
}

TEST_F(EngineApi, LookupsAndLocalReadsGoOnWhileTheEngineIsAway) {
  ASSERT_EQ(put("/v1/kv/k", "v").status, 200);
  putOnEngine(cluster_, etcdWith(EngineProblem::Unreachable, "etcd does not respond"));
  EXPECT_EQ(get("/v1/kv/k?consistency=local").status, 200);
  EXPECT_EQ(get("/partitions").status, 200);
}

TEST_F(EngineApi, NothingSpeaksOfVotersOrAMajority) {
  cluster_.upgrade();
  cluster_.stall(Stall{.writes = true, .waits = {Wait{WaitCause::Engine}}});
  for (const char* target : {"/metrics", "/health/detailed", "/nodes", "/v1/cluster/settings"}) {
    const RawResponse response = get(target);
    EXPECT_EQ(response.status, 200) << target;
    for (const char* word : {"voter", "learner", "majority", "disks_per_write"})
      EXPECT_THAT(response.body, Not(HasSubstr(word))) << target;
  }
  EXPECT_THAT(get("/health/detailed").body, HasSubstr("writes wait for etcd"));
}

TEST_F(EngineApi, ADrainLeavesAllButOneNodeToFail) {
  EXPECT_THAT(post("/v1/nodes/node-3/drain?dry_run=true").body,
              AllOf(HasSubstr(R"("nodes_that_may_fail":1)"), Not(HasSubstr("disks_per_write"))));
}

TEST_F(EngineApi, TheLimitOfVotersCannotBeSet) {
  cluster_.upgrade();
  const RawResponse refused = request("PATCH", "/v1/cluster/settings", R"({"max_voters":3})");
  expectError(refused, 400, "invalid", "not_applied");
  EXPECT_THAT(refused.body, HasSubstr("has no effect"));
  EXPECT_THAT(request("PATCH", "/v1/cluster/settings", R"({"value_quota":"1GiB"})").body,
              HasSubstr(R"("value_quota":"1GiB")"));
}

}  // namespace
}  // namespace clusterkit::http::test
