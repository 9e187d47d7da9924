// A token that is limited to its job: the locks of its keys, or the services with its prefix.
#include <gmock/gmock.h>

#include "api/common/caller_permissions.hpp"
#include "api/support/api_fixture.hpp"
#include "api/support/every_route.hpp"
#include "api/support/test_tokens.hpp"
#include "base/json_body.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit::http::test {
namespace {

using testing::HasSubstr;

class LimitedTokens : public ApiTest {
 protected:
  LimitedTokens() {
    cluster_.upgrade();
    enableAuthentication(cluster_);
    all_ = tokenHeader(cluster_, "all", {"services=write", "values=write"});
    cron_ = tokenHeader(cluster_, "cron", {"values:jobs/=write"});
    web_ = tokenHeader(cluster_, "web", {"services:web=write"});
  }

  std::string newSession(const std::string& token) const {
    const RawResponse created = post("/v1/sessions", "{}", token);
    EXPECT_EQ(created.status, 200) << created.body;
    return JsonBody(created.body).requiredText("id");
  }
  void follow(const std::string& service) {
    RebalancePolicy policy;
    policy.follow = service;
    policy.handoff = HandoffMode::Safe;
    ASSERT_TRUE(cluster_.apply(SetRebalancePolicy{policy}).applied());
  }
  // Sends a request for the service "payments", or about node-1, to `route`.
  RawResponse send(const Route& route, const std::string& token) const {
    std::string path = route.pattern;
    for (std::size_t part = path.find('{'); part != std::string::npos; part = path.find('{'))
      path.replace(part, path.find('}') - part + 1, path.starts_with("/v1/nodes") ? "node-1" : "payments");
    return request(std::string(http::nameOf(route.method)), path, "", token);
  }
  static void expectLacks(const RawResponse& response, const std::string& permission) {
    EXPECT_EQ(response.status, 403) << response.body;
    EXPECT_THAT(response.body, HasSubstr("lacks the permission " + permission));
  }

  std::string all_, cron_, web_;
  EveryRoute routes_{cluster_};
};

TEST_F(LimitedTokens, HoldALockWithOnlyThePermissionForItsKey) {
  const std::string id = newSession(cron_), path = "/v1/sessions/" + id;
  EXPECT_EQ(post(path + "/renew", "", cron_).status, 200);
  EXPECT_EQ(put("/v1/kv/jobs/backup?acquire=" + id, "", cron_).status, 200);
  const int barriers = cluster_.barriers();
  EXPECT_EQ(post(path + "/renew", "", cron_).status, 200);
  EXPECT_EQ(cluster_.barriers(), barriers) << "a renewal needs no barrier";
  const std::string successor = tokenHeader(cluster_, "cron-2", {"values:jobs/backup=write"});
  EXPECT_THAT(get(path, successor).body, HasSubstr("jobs/backup"));
  const std::string retried = successor + "Idempotency-Key: end\r\n";
  const RawResponse ended = request("DELETE", path, "", retried);
  EXPECT_EQ(ended.status, 200) << ended.body;
  EXPECT_EQ(request("DELETE", path, "", retried).body, ended.body);
  EXPECT_EQ(request("DELETE", path, "", cron_).status, 404);
  EXPECT_EQ(post(path + "/renew", "", cron_).status, 404);
  EXPECT_EQ(get(path, cron_).status, 404);
}

TEST_F(LimitedTokens, SeeTheValuesOfOnlyThoseLocksWhoseKeysTheyMayRead) {
  const std::string acquire = "?acquire=" + newSession(all_);
  ASSERT_EQ(put("/v1/kv/billing" + acquire, "secret", all_).status, 200);
  ASSERT_EQ(put("/v1/kv/jobs/binary" + acquire, "\xff", all_).status, 200);
  ASSERT_EQ(put("/v1/kv/jobs/leader" + acquire, "10.0.0.7:80", all_).status, 200);
  ASSERT_EQ(put("/v1/kv/jobs/long" + acquire, std::string(257, 'x'), all_).status, 200);
  const std::string viewer = tokenHeader(cluster_, "viewer", {"services=read", "values:jobs/=read"});
  std::vector<std::string> seen;
  for (const JsonBody& lock : JsonBody(get("/v1/locks", viewer).body).objects("locks"))
    seen.push_back(lock.scalar("size").value_or("-") + " " + lock.text("value").value_or("-"));
  EXPECT_THAT(seen, testing::ElementsAre("- -", "1 -", "11 10.0.0.7:80", "257 -"));
}

TEST_F(LimitedTokens, CannotUseASessionThatHoldsOnlyOtherKeys) {
  const std::string id = newSession(all_), path = "/v1/sessions/" + id;
  ASSERT_EQ(put("/v1/kv/billing?acquire=" + id, "", all_).status, 200);
  expectLacks(get(path, cron_), "values:billing=write");
  expectLacks(post(path + "/renew", "", cron_), "values:billing=write");
  expectLacks(request("DELETE", path, "", cron_), "values:billing=write");
  expectLacks(put("/v1/kv/jobs/a?acquire=" + id, "", cron_), "values:billing=write");
  expectLacks(get("/v1/sessions", cron_), "services=read");
  expectLacks(get("/v1/locks", cron_), "services=read");

  ASSERT_EQ(put("/v1/kv/jobs/a?acquire=" + id, "", all_).status, 200);
  EXPECT_EQ(post(path + "/renew", "", cron_).status, 200);
  expectLacks(request("DELETE", path, "", cron_), "values:billing=write");
}

TEST_F(LimitedTokens, CannotSeeOrEndASessionWhoseLockThisNodeHasNotAppliedYet) {
  for (const char* method : {"GET", "DELETE"}) {
    const std::string id = newSession(all_);
    cluster_.applyAtNextBarrier(AcquireLock{method, "", id});
    expectLacks(request(method, "/v1/sessions/" + id, "", cron_), std::string("values:") + method);
  }
}

TEST_F(LimitedTokens, KeepTheirRightsOverAllSessionsWithThePermissionForAllServices) {
  const std::string reader = tokenHeader(cluster_, "reader", {"services=read"});
  const std::string writer = tokenHeader(cluster_, "writer", {"services=write"});
  const std::string id = newSession(writer), path = "/v1/sessions/" + id;
  ASSERT_EQ(put("/v1/kv/billing?acquire=" + id, "", all_).status, 200);
  EXPECT_EQ(get(path, reader).status, 200);
  EXPECT_EQ(post(path + "/renew", "", reader).status, 403);
  EXPECT_EQ(post(path + "/renew", "", writer).status, 200);
  EXPECT_EQ(request("DELETE", path, "", writer).status, 200);
}

TEST_F(LimitedTokens, AreRefusedByEveryRouteOfAnotherServiceAndOfSessions) {
  follow("payments");
  ASSERT_EQ(put("/v1/services/payments/payments", R"({"port":7000})", all_).status, 200);
  const std::string reader = tokenHeader(cluster_, "reader", {"values=read", "services:pay=read"});
  const LogIndex before = cluster_.state()->appliedIndex;
  for (const Route* route : routes_.all()) {
    const std::string need = route->need.text();
    if (!need.contains("services")) continue;
    SCOPED_TRACE(nameOf(*route));
    const bool isByName = need.starts_with("services:");
    expectLacks(send(*route, web_), isByName ? "services:payments=" : "");
    if (route->method != Method::get) expectLacks(send(*route, reader), "");
    if (need.starts_with("services")) expectLacks(send(*route, cron_), "services");
  }
  EXPECT_EQ(cluster_.state()->appliedIndex, before);
}

TEST_F(LimitedTokens, AreAcceptedByEveryRouteOfTheirOwnService) {
  follow("payments");
  const std::string own = tokenHeader(cluster_, "pay", {"services:pay=write"});
  for (const Route* route : routes_.all()) {
    if (!route->need.text().starts_with("services:")) continue;
    EXPECT_THAT(send(*route, own).status, testing::AnyOf(200, 400, 404)) << nameOf(*route);
  }
}

TEST_F(LimitedTokens, RunTheirOwnService) {
  const std::string path = "/v1/services/web/web-1";
  const RawResponse registered = put(path, R"({"port":80,"checks":[{"ttl":"10s"}]})", web_);
  EXPECT_EQ(registered.status, 200) << registered.body;
  EXPECT_EQ(post(path + "/pass", "", web_).status, 200);
  EXPECT_EQ(put(path + "/maintenance", "", web_).status, 200);
  EXPECT_THAT(get("/v1/services/web", web_).body, HasSubstr("web-1"));
  EXPECT_EQ(request("DELETE", path, "", web_).status, 200);
  expectLacks(request("DELETE", "/v1/programs/web?run=1", "", web_), "services=write");
  follow("web");
  EXPECT_EQ(request("DELETE", "/v1/programs/web?run=1", "", web_).status, 200);
}

TEST_F(LimitedTokens, CannotReachAnotherServiceThroughItsId) {
  ASSERT_EQ(put("/v1/services/payments/shared?node=node-2", "{}", all_).status, 200);
  const std::string path = "/v1/services/web/shared?node=node-2";
  expectLacks(put(path, "{}", web_), "services:payments=write");
  EXPECT_EQ(request("DELETE", path, "", web_ + "Idempotency-Key: 1\r\n").status, 404);
  EXPECT_EQ(put("/v1/services/web/shared/maintenance?node=node-2", "", web_).status, 404);
  EXPECT_EQ(post("/v1/services/web/shared/fail?node=node-2", "", web_).status, 404);
  EXPECT_NE(findService(*cluster_.state(), "node-2", "shared"), nullptr);
}

TEST_F(LimitedTokens, CannotReachAServiceThatThisNodeHasNotAppliedYet) {
  const auto payments = [](const std::string& id) {
    return RegisterService{{"node-1", {"payments", id, "", 0, {}, {}}}};
  };
  cluster_.applyAtNextBarrier(payments("new"));
  expectLacks(put("/v1/services/web/new", "{}", web_), "services:payments=write");
  ASSERT_EQ(put("/v1/services/web/old", "{}", web_).status, 200);
  cluster_.applyAtNextBarrier(payments("old"));
  EXPECT_EQ(request("DELETE", "/v1/services/web/old", "", web_).status, 404);
}

TEST_F(LimitedTokens, HaveNoPermissionsOnceTheyAreRevokedEvenWithoutAuthentication) {
  ASSERT_TRUE(cluster_.apply(SetAccess{false}).applied());
  ASSERT_TRUE(cluster_.apply(RevokeToken{"web"}).applied());
  EXPECT_THROW(permissionsOf("token web", *cluster_.state()), RequestError);
  EXPECT_EQ(permissionsOf("", *cluster_.state()), everyRule());
}

TEST_F(ApiTest, RefusesAPermissionThatNamesAServiceBelowFeatureLevel8) {
  const RawResponse refused = put("/v1/tokens/web", R"({"rules":["services:web=write"]})");
  expectError(refused, 409, "upgrade_needed", "not_applied");
  EXPECT_THAT(refused.body, HasSubstr("needs feature level 8"));
  EXPECT_EQ(put("/v1/tokens/web", R"({"rules":["services=write"]})").status, 200);
}

}  // namespace
}  // namespace clusterkit::http::test
