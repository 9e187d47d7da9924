// A token that is limited to its job, on Consul's port.
#include <map>

#include "api/support/test_tokens.hpp"
#include "cluster/model/services.hpp"
#include "consul_fixture.hpp"

namespace clusterkit::consul {
namespace {

struct SampleRequest {
  std::string target, body = {};
};

// Each request is about the service "payments". The key is the pattern of its route, without "/v1/".
const std::map<std::string, SampleRequest> kRequestsAboutPayments = {
    {"agent/service/register", {"agent/service/register", R"({"Name":"payments","ID":"pay-2"})"}},
    {"agent/service/deregister/{id...}", {"agent/service/deregister/pay-1"}},
    {"agent/service/maintenance/{id...}", {"agent/service/maintenance/pay-1?enable=true"}},
    {"agent/check/register", {"agent/check/register", R"({"Name":"more","ServiceID":"pay-1","TTL":"9s"})"}},
    {"agent/check/deregister/{id...}", {"agent/check/deregister/pay-ttl"}},
    {"agent/check/update/{id...}", {"agent/check/update/pay-ttl", R"({"Status":"critical"})"}},
    {"agent/check/pass/{id...}", {"agent/check/pass/pay-ttl"}},
    {"agent/check/warn/{id...}", {"agent/check/warn/pay-ttl"}},
    {"agent/check/fail/{id...}", {"agent/check/fail/pay-ttl"}},
    {"agent/service/{id...}", {"agent/service/pay-1"}},
    {"agent/health/service/id/{id...}", {"agent/health/service/id/pay-1"}},
    {"agent/health/service/name/{name...}", {"agent/health/service/name/payments"}},
    {"catalog/service/{name...}", {"catalog/service/payments"}},
    {"health/service/{name...}", {"health/service/payments"}},
    {"health/checks/{name...}", {"health/checks/payments"}},
    {"catalog/register", {"catalog/register", R"({"Node":"node-2","Service":{"Service":"payments"}})"}},
    {"catalog/deregister", {"catalog/deregister", R"({"Node":"node-1","ServiceID":"pay-1"})"}}};

class ConsulLimitedTokens : public ConsulTest {
 protected:
  ConsulLimitedTokens() {
    http::test::enableAuthentication(cluster_);
    registerPayments();
  }

  std::string token(const std::string& name, const std::vector<std::string>& permissions) {
    return http::test::tokenHeader(cluster_, name, permissions);
  }
  RawResponse putAs(const std::string& header, const std::string& target,
                    const std::string& body = "") const {
    return request("PUT", target, body, header);
  }
  void registerPayments() const {
    const char* body =
        R"({"Name":"payments","ID":"pay-1","Check":{"CheckID":"pay-ttl","TTL":"9s","Status":"passing"}})";
    EXPECT_EQ(putAs(all_, "agent/service/register?replace-existing-checks", body).status, 200);
  }
  // Calls `use` for each route whose permission names a service. A new route needs a sample request.
  void forRoutesByName(const std::function<void(const std::string&, const SampleRequest&)>& use) const {
    for (const http::Route* route : api_.router().routes()) {
      if (!route->need.text().starts_with("services:")) continue;
      const std::string method(http::nameOf(route->method));
      SCOPED_TRACE(method + ' ' + route->pattern);
      const SampleRequest& sample = kRequestsAboutPayments.at(route->pattern.substr(4));
      if (sample.body.empty() || route->bodyLimit > 0) use(method, sample);
    }
  }
  static void expectLacks(const RawResponse& response, const std::string& permission) {
    EXPECT_EQ(response.status, 403) << response.body;
    EXPECT_THAT(response.body, StartsWith("Permission denied"));
    EXPECT_THAT(response.body, HasSubstr("lacks the permission " + permission));
  }

  const std::string all_ = token("all", {"services=write", "values=write"});
  const std::string cron_ = token("cron", {"values:jobs/=write"});
  const std::string web_ = token("web", {"services:web=write"});
};

TEST_F(ConsulLimitedTokens, FollowTheLockRecipeWithOnlyThePermissionForItsKey) {
  const std::string id = fieldIn(putAs(cron_, "session/create", R"({"Checks":[],"TTL":"15s"})").body, "ID");
  EXPECT_EQ(putAs(cron_, "kv/jobs/backup?acquire=" + id).body, "true");
  EXPECT_EQ(putAs(cron_, "session/renew/" + id).status, 200);
  EXPECT_THAT(request("GET", "session/info/" + id, "", cron_).body, HasSubstr(id));
  EXPECT_EQ(putAs(cron_, "session/destroy/" + id).body, "true");
  EXPECT_EQ(putAs(cron_, "session/destroy/" + id).body, "true");
  EXPECT_EQ(putAs(cron_, "session/renew/" + id).status, 404);
  EXPECT_EQ(request("GET", "session/info/" + id, "", cron_).body, "[]");
}

TEST_F(ConsulLimitedTokens, CannotUseASessionThatHoldsOtherKeys) {
  const std::string id = fieldIn(putAs(all_, "session/create", R"({"Checks":[]})").body, "ID");
  for (const char* path : {"session/renew/", "session/destroy/"})
    expectLacks(putAs(web_, path + id), "values:");
  expectLacks(putAs(web_, "session/create"), "values:");
  expectLacks(request("GET", "session/info/" + id, "", web_), "values:");
  ASSERT_EQ(putAs(all_, "kv/billing?acquire=" + id).body, "true");
  for (const char* path : {"session/renew/", "session/destroy/"})
    expectLacks(putAs(cron_, path + id), "values:billing=write");
  expectLacks(request("GET", "session/info/" + id, "", cron_), "values:billing=write");
  expectLacks(request("GET", "session/list", "", cron_), "services=read");
}

TEST_F(ConsulLimitedTokens, AreRefusedByEveryRouteOfAnotherService) {
  const LogIndex before = cluster_.state()->appliedIndex;
  forRoutesByName([this](const std::string& method, const SampleRequest& sample) {
    for (const std::string& header : {web_, cron_})
      expectLacks(request(method, sample.target, sample.body, header), "services:payments=");
  });
  EXPECT_EQ(cluster_.state()->appliedIndex, before);
}

TEST_F(ConsulLimitedTokens, AreAcceptedByEveryRouteOfTheirOwnService) {
  const std::string own = token("pay", {"services:pay=write"});
  forRoutesByName([&](const std::string& method, const SampleRequest& sample) {
    putAs(all_, "agent/service/deregister/pay-1");
    registerPayments();
    const RawResponse response = request(method, sample.target, sample.body, own);
    EXPECT_THAT(response.status, testing::AnyOf(200, 503)) << response.body;  // 503 reports bad health.
  });
}

TEST_F(ConsulLimitedTokens, CannotReachAnotherServiceThroughAnId) {
  ASSERT_EQ(putAs(web_, "agent/service/register", R"({"Name":"web"})").status, 200);
  const LogIndex before = cluster_.state()->appliedIndex;
  for (const SampleRequest& sample : std::vector<SampleRequest>{
           {"agent/service/register", R"({"Name":"web","ID":"pay-1"})"},
           {"agent/service/register?replace-existing-checks", R"({"Name":"web","ID":"pay-1"})"},
           {"agent/service/register", R"({"Name":"web","Check":{"CheckID":"pay-ttl","TTL":"9s"}})"},
           {"agent/check/register", R"({"Name":"pay-ttl","ServiceID":"web","TTL":"9s"})"},
           {"catalog/register", R"({"Node":"node-1","Service":{"Service":"web","ID":"pay-1"}})"},
           {"catalog/deregister", R"({"Node":"node-1","CheckID":"pay-ttl"})"},
           {"catalog/deregister", R"({"Node":"node-1","ServiceID":"web","CheckID":"pay-ttl"})"}})
    expectLacks(putAs(web_, sample.target, sample.body), "services:payments=write");
  EXPECT_EQ(cluster_.state()->appliedIndex, before);
}

TEST_F(ConsulLimitedTokens, CannotReachAServiceThatThisNodeHasNotAppliedYet) {
  for (const SampleRequest& sample :
       std::vector<SampleRequest>{{"agent/service/register", R"({"Name":"web"})"},
                                  {"agent/service/deregister/web"},
                                  {"catalog/deregister", R"({"Node":"node-1","ServiceID":"web"})"}}) {
    ASSERT_EQ(putAs(all_, "agent/service/register", R"({"Name":"web"})").status, 200);
    cluster_.applyAtNextBarrier(RegisterService{{"node-1", {"payments", "web", "", 0, {}, {}}}});
    expectLacks(putAs(web_, sample.target, sample.body), "services:payments=write");
  }
}

TEST_F(ConsulLimitedTokens, CannotChangeANode) {
  ASSERT_EQ(putAs(all_, "catalog/register", R"({"Node":"db","Address":"10.0.0.1"})").status, 200);
  ASSERT_EQ(putAs(all_, "agent/check/register", R"({"Name":"disk","TTL":"9s"})").status, 200);
  const LogIndex before = cluster_.state()->appliedIndex;
  for (const SampleRequest& sample : std::vector<SampleRequest>{
           {"agent/maintenance?enable=true"},
           {"agent/check/register", R"({"Name":"memory","TTL":"9s"})"},
           {"agent/check/fail/disk"},
           {"agent/check/deregister/disk"},
           {"agent/service/register", R"({"Name":"web","Check":{"CheckID":"_node_maintenance","TTL":"9s"}})"},
           {"agent/service/register", R"({"Name":"web","Check":{"CheckID":"_service_closed:a","TTL":"9s"}})"},
           {"catalog/register", R"({"Node":"db","Address":"10.0.0.2"})"},
           {"catalog/register", R"({"Node":"db","Address":"10.0.0.2","Service":{"Service":"web"}})"},
           {"catalog/register", R"({"Node":"new","Address":"10.0.0.3","Service":{"Service":"web"}})"},
           {"catalog/register",
            R"({"Node":"db","SkipNodeUpdate":true,"Service":{"Service":"web"},"Check":{"Name":"down"}})"},
           {"catalog/deregister", R"({"Node":"db"})"}})
    expectLacks(putAs(web_, sample.target, sample.body), "services=write");
  EXPECT_EQ(cluster_.state()->appliedIndex, before);
  for (const char* body : {R"({"Node":"db","Address":"10.0.0.1","Service":{"Service":"web"}})",
                           R"({"Node":"db","SkipNodeUpdate":true,"Service":{"Service":"web-2"}})"})
    EXPECT_EQ(putAs(web_, "catalog/register", body).body, "true");
}

TEST_F(ConsulLimitedTokens, LearnThatTheirInstanceIsGone) {
  EXPECT_THAT(putAs(web_, "agent/check/pass/service:web").body, StartsWith("Unknown check ID"));
  EXPECT_EQ(putAs(web_, "agent/service/deregister/web").status, 404);
  EXPECT_EQ(request("GET", "agent/service/web", "", web_).status, 404);
  EXPECT_EQ(putAs(web_, "catalog/deregister", R"({"Node":"node-1","ServiceID":"web"})").body, "true");
  expectLacks(putAs(cron_, "agent/service/deregister/web"), "services=write");
}

TEST_F(ConsulLimitedTokens, WaitForTheirServiceWithABlockingQuery) {
  ASSERT_EQ(putAs(web_, "agent/service/register", R"({"Name":"web"})").status, 200);
  const std::string hash = request("GET", "agent/service/web", "", web_).header("X-Consul-ContentHash");
  EXPECT_EQ(request("GET", "agent/service/web?wait=10ms&hash=" + hash, "", web_).status, 200);
  const std::string index = std::to_string(indexOf(request("GET", "health/service/web", "", web_)));
  EXPECT_EQ(request("GET", "health/service/web?wait=10ms&index=" + index, "", web_).status, 200);
}

}  // namespace
}  // namespace clusterkit::consul
