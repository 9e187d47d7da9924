// Groups as the API has them.
#include <gmock/gmock.h>

#include <set>

#include "api/support/api_fixture.hpp"
#include "api/support/on_an_engine.hpp"
#include "base/json_body.hpp"
#include "cluster/codec/token_text.hpp"
#include "support/eventually.hpp"

namespace clusterkit::http::test {
namespace {

using testing::HasSubstr;

class GroupsApi : public ApiTest {
 protected:
  static constexpr const char* kAnn = "/v1/groups/mail/workers/ann";

  GroupsApi() {
    cluster_.upgrade();
    const RawResponse joined =
        post(kAnn, R"({"run":"1","partitions":2,"address":"10.0.0.7:9000","zone":"a"})");
    version_ = std::to_string(JsonBody(joined.body).requiredNumber("version"));
  }

  std::string give(const std::string& partition) {
    return std::to_string(cluster_.apply(AssignPartitions{"mail", {{partition, "ann"}}}).index.value);
  }
  // The request has passed the cluster, and waits.
  RawClient waiting(const std::string& line, const std::string& headers, const std::string& body = "") {
    const auto seen = [this] {
      return cluster_.writes().size() + static_cast<std::size_t>(cluster_.barriers());
    };
    const std::size_t before = seen();
    RawClient client(server_.port());
    client.send(line + " HTTP/1.1\r\nHost: test\r\n" + headers +
                "Content-Length: " + std::to_string(body.size()) + "\r\n\r\n" + body);
    EXPECT_TRUE(clusterkit::test::eventually([&] { return seen() > before; }));
    EXPECT_EQ(get("/v1/groups").status, 200) << "the fake answers in order";
    return client;
  }
  RawClient waitingWorker() {
    return waiting("POST " + std::string(kAnn) + "?wait=5m", "", R"({"run":"1","version":)" + version_ + "}");
  }

  std::string version_;
};

TEST_F(GroupsApi, TellsAWorkerHowToCreateAMissingGroup) {
  EXPECT_THAT(post("/v1/groups/new/workers/ann", R"({"run":"1"})").body,
              HasSubstr("there is no group 'new'; to create it, set the number of partitions"));
}

TEST_F(GroupsApi, ListsADrainedWorkerThatHasExitedUntilItIsUndrained) {
  ASSERT_EQ(put("/v1/groups/mail", R"({"grace":"0s"})").status, 200);
  ASSERT_EQ(post(std::string(kAnn) + "/drain").status, 200);
  ASSERT_EQ(request("DELETE", std::string(kAnn) + "?run=1").status, 200);
  EXPECT_EQ(get("/v1/groups/mail/drained").body, R"({"drained_ids":["ann"]})");
  ASSERT_EQ(post(std::string(kAnn) + "/undrain").status, 200);
  EXPECT_EQ(get("/v1/groups/mail/drained?consistency=local").body, R"({"drained_ids":[]})");
  EXPECT_EQ(get("/v1/groups/none/drained").status, 404);
  EXPECT_EQ(get("/v1/groups/none/drained?consistency=local").status, 404);
}

TEST_F(GroupsApi, LimitsJoinsAndRedefinitionsButNoRenewals) {
  access_->limits.setMaxWritesPerSecond(1);
  std::set<int> joins, redefinitions;
  for (int round = 1; round <= 10; ++round) {
    const std::string number = std::to_string(round);
    joins.insert(post("/v1/groups/mail/workers/w" + number, R"({"run":"1"})").status);
    redefinitions.insert(post(kAnn, R"({"run":"1","weight":)" + number + "0}").status);
    EXPECT_EQ(post(kAnn, R"({"run":"1","address":"10.0.0.7:9000","zone":"a"})").status, 200);
  }
  EXPECT_EQ(joins, (std::set{200, 429}));
  EXPECT_TRUE(redefinitions.contains(429));
}

TEST_F(GroupsApi, AWorkerWaitsForItsGrants) {
  RawClient ann = waitingWorker();
  const std::string epoch = give("partition-1");
  EXPECT_EQ(
      ann.receive().value_or(RawResponse()).body,
      R"({"version":)" + epoch +
          R"(,"lease_ms":10000,"partition_count":2,"feature_level":8,"grants":[{"partition":"partition-1","epoch":)" +
          epoch + "}]}");
  EXPECT_THAT(
      post(kAnn, R"({"run":"1","released":[{"partition":"partition-1","epoch":)" + epoch + "}]}").body,
      HasSubstr(R"("grants":[])"));
}

TEST_F(GroupsApi, AStalledNodeEndsMapPollsAndSendsWorkersAwayOnlyWhenReadsStall) {
  const std::string known = "If-None-Match: " + get("/v1/groups/mail").header("ETag") + "\r\n";
  RawClient router = waiting("GET /v1/groups/mail?wait=5m", known);
  cluster_.stall(Stall{.writes = true, .waits = {Wait{WaitCause::Engine}}});
  EXPECT_EQ(router.receive().value_or(RawResponse()).status, 503);
  EXPECT_EQ(get("/v1/groups/mail?consistency=local", known).status, 304);
  EXPECT_EQ(post(std::string(kAnn) + "?wait=1ms", R"({"run":"1","version":)" + version_ + "}").status, 200);
  RawClient ann = waitingWorker();
  cluster_.stall(Stall{.writes = true, .reads = true, .waits = {Wait{WaitCause::Engine}}});
  EXPECT_EQ(ann.receive().value_or(RawResponse()).status, 503);
}

TEST_F(GroupsApi, AWorkerWaitsAThirdOfItsTtlAtMost) {
  const std::string bob = "/v1/groups/mail/workers/bob";
  const auto version = JsonBody(post(bob, R"({"run":"1","ttl":"1s"})").body).requiredNumber("version");
  EXPECT_EQ(post(bob + "?wait=5m", R"({"run":"1","version":)" + std::to_string(version) + "}").status, 200);
}

TEST_F(GroupsApi, AWorkerOnAnEngineKeepsEnoughOfItsLeaseForAFailover) {
  putOnEngine(cluster_, etcdWith());
  RawClient ann = waitingWorker();
  // After two waits of 2 s, a default worker could not outlast a failover of 4 s. This request is the timer.
  const std::string known = "If-None-Match: " + get("/v1/groups/mail").header("ETag") + "\r\n";
  EXPECT_EQ(get("/v1/groups/mail?wait=2s", known).status, 304);
  give("partition-0");
  EXPECT_THAT(ann.receive().value_or(RawResponse()).body, HasSubstr(R"("grants":[])"));
}

TEST_F(GroupsApi, AWaitingWorkerHearsOfItsEviction) {
  RawClient ann = waitingWorker();
  EXPECT_THAT(request("DELETE", kAnn).body, HasSubstr(R"("status":"evicted")")) << "it names no run";
  expectError(ann.receive().value_or(RawResponse()), 410, "worker_ended", "not_applied");
  expectError(request("DELETE", kAnn + std::string("?run=2")), 409, "worker_runs", "not_applied");
  EXPECT_THAT(request("DELETE", kAnn + std::string("?run=1")).body, HasSubstr(R"("status":"left")"));
}

TEST_F(GroupsApi, ARouterWaitsForAnotherMap) {
  const std::string etag = get("/v1/groups/mail").header("ETag"), known = "If-None-Match: " + etag + "\r\n";
  EXPECT_EQ(get("/v1/groups/mail", known).status, 304);
  RawClient router = waiting("GET /v1/groups/mail?wait=5m", known);
  const std::string epoch = give("partition-0");
  const RawResponse map = router.receive().value_or(RawResponse());
  EXPECT_NE(map.header("ETag"), etag);
  EXPECT_THAT(map.body,
              HasSubstr(R"({"partition":"partition-0","state":"held","worker":"ann","epoch":)" + epoch));
  EXPECT_EQ(get("/v1/groups/mail?consistency=local").body, map.body);
}

TEST_F(GroupsApi, AKeyIsLookedUpByTheRuleOfTheNodes) {
  EXPECT_THAT(
      get("/v1/lookup?group=mail&key=a").body,
      HasSubstr(R"("hash":214005177,"partition":"partition-1","state":"free","epoch":0,"worker":null)"));
  give("partition-1");
  EXPECT_THAT(get("/v1/lookup?group=mail&key=a").body,
              HasSubstr(R"("worker":{"id":"ann","address":"10.0.0.7:9000","zone":"a"})"));
  expectError(get("/v1/lookup?group=post&key=a"), 404, "not_found", "n/a");
}

TEST_F(GroupsApi, TasksAreSetListedPinnedAndDeleted) {
  EXPECT_THAT(put("/v1/groups/jobs", R"({"tasks":["a/b","c"],"grace":"30s"})").body,
              HasSubstr(R"("created":true)"));
  EXPECT_THAT(put("/v1/groups/jobs", R"({"remove_tasks":["c"]})").body,
              testing::AllOf(HasSubstr(R"("partition_count":1)"), HasSubstr(R"("grace":"30s")"),
                             HasSubstr(R"("created":false)")));
  EXPECT_THAT(get("/v1/groups?limit=1").body, HasSubstr(R"("has_more":true,"next_after":"jobs")"));
  EXPECT_EQ(JsonBody(get("/v1/groups?prefix=ma").body).objects("groups").size(), 1U);
  post("/v1/groups/jobs/workers/bob", R"({"run":"1"})");
  EXPECT_EQ(put("/v1/groups/jobs/partitions/a%2Fb/pin", R"({"worker":"bob"})").status, 200);
  EXPECT_THAT(get("/v1/groups/jobs").body, HasSubstr(R"("pinned_to":"bob")"));
  expectError(get("/v1/lookup?group=jobs&key=c"), 404, "not_found", "n/a");
  expectError(request("DELETE", "/v1/groups/jobs"), 409, "group_in_use", "not_applied");
  EXPECT_THAT(request("DELETE", "/v1/groups/jobs?force=true").body, HasSubstr(R"("state":"deleting")"));
}

TEST_F(GroupsApi, LoadsAreShownByPartitionAndByWorker) {
  give("partition-0");
  give("partition-1");
  post(kAnn, R"({"run":"1","load":{"partition-0":0.25,"partition-1":300}})");
  EXPECT_EQ(
      get("/v1/groups/mail/load").body,
      R"({"name":"mail","partitions":{"partition-0":0.25,"partition-1":300},"workers":{"ann":300.25}})");
  EXPECT_THAT(get("/metrics").body,
              HasSubstr("clusterkit_group_partitions_without_worker{group=\"mail\"} 0"));
}

TEST_F(GroupsApi, BadRequestsAreRefusedByName) {
  for (const auto& [body, word] : std::map<std::string, std::string>{
           {"{}", "run"},
           {R"({"run":"1","tll":"5s"})", "tll"},
           {R"({"run":"1","ttl":"soon"})", "ttl must be a time"},
           {R"({"run":"1","weight":4294967297})", "weight is too large"},
           {R"({"run":"1","load":{"partition-0":-1}})", "must be a number from 0"},
           {R"({"run":"1","load":{"partition-0":"high"}})", "must be a number from 0"},
           {R"({"run":"1","released":[{"partition":"partition-0"}]})", "epoch"}}) {
    const RawResponse refused = post(kAnn, body);
    EXPECT_EQ(refused.status, 400) << body;
    EXPECT_THAT(refused.body, HasSubstr(word));
  }
}

TEST_F(GroupsApi, AFencedWriteNamesItsWholeFence) {
  const std::string grant = "/v1/kv/offset?group=mail&partition=partition-0", epoch = give("partition-0");
  EXPECT_EQ(put(grant + "&epoch=" + epoch + "&cas=0", "1").status, 200);
  expectError(put(grant + "&epoch=1", "2"), 409, "fenced", "not_applied");
  expectError(request("DELETE", "/v1/kv/offset?lock=job&lock_index=1"), 409, "fenced", "not_applied");
  for (const std::string& target :
       {grant, grant + "&epoch=1&lock=job&lock_index=1", grant + "&epoch=1&acquire=s"})
    expectError(put(target, "2"), 400, "invalid", "not_applied");
  EXPECT_EQ(get("/v1/kv/offset").body, "1");
}

TEST_F(GroupsApi, ATokenReachesTheGroupsOfItsPrefixAndNothingElse) {
  const std::string secret(43, 's'), token = "Authorization: Bearer ck.mail." + secret + "\r\n";
  cluster_.apply(CreateToken{"mail", secretHash(secret), {parseRule("groups:ma=write")}});
  EXPECT_EQ(post(kAnn, R"({"run":"1"})", token).status, 200);
  for (const char* target : {"/v1/groups/mail", "/v1/groups?prefix=ma", "/v1/lookup?group=mail&key=a"})
    EXPECT_EQ(get(target, token).status, 200) << target;
  for (const char* target :
       {"/v1/groups/post", "/v1/groups", "/v1/lookup?group=post&key=a", "/v1/lookup?key=a"})
    EXPECT_EQ(get(target, token).status, 403) << target;
}

TEST_F(GroupsApi, AcceptsAnyCountWhileWorkersRunAndWarnsUnlessItIsAMultiple) {
  EXPECT_THAT(put("/v1/groups/mail", R"({"partitions":6})").body,
              testing::AllOf(HasSubstr(R"("partition_count":6)"), testing::Not(HasSubstr("warnings"))));
  const auto raise = [this] {
    return put("/v1/groups/mail", R"({"partitions":10})", "Idempotency-Key: k\r\n");
  };
  EXPECT_THAT(raise().body, HasSubstr("because 10 is not a multiple of 6"));
  EXPECT_THAT(raise().body, HasSubstr(R"("partition_count":10)"));
  EXPECT_THAT(put("/v1/groups/mail", R"({"partitions":5})").body, HasSubstr("keys can overlap"));
}

}  // namespace
}  // namespace clusterkit::http::test
