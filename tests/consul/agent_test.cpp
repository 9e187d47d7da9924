#include "cluster/model/services.hpp"
#include "consul_fixture.hpp"

namespace clusterkit::consul {
namespace {

using ConsulAgent = ConsulTest;

TEST_F(ConsulAgent, SaysWhoItIsInObjectsOnly) {
  const std::string self = bodyOf("agent/self");
  EXPECT_THAT(self, StartsWith(R"({"Config":{"Datacenter":"dc1","NodeName":"node-1",)"));
  EXPECT_THAT(self, HasSubstr(R"("SessionTTLMin":10000000000)"));
  EXPECT_EQ("\"" + fieldIn(self, "leader_addr") + "\"", bodyOf("status/leader"));
}

TEST_F(ConsulAgent, PatroniRegistersItselfAndLeavesByGet) {
  EXPECT_EQ(
      put("agent/service/register",
          R"({"name":"pg-demo","id":"pg_demo/n1","address":"10.0.0.1","port":5432,"tags":["master","primary"],"enabletagoverride":true,)"
          R"("check":{"http":"http://10.0.0.1:8008/master","interval":"5s","DeregisterCriticalServiceAfter":"150.0s"}})")
          .status,
      200);
  EXPECT_THAT(
      bodyOf("agent/services"),
      HasSubstr(
          R"("pg_demo/n1":{"ID":"pg_demo/n1","Service":"pg-demo","Tags":["master","primary"],"Address":"10.0.0.1","Port":5432,)"));
  EXPECT_THAT(bodyOf("agent/checks"),
              HasSubstr(R"("service:pg_demo/n1":{"Node":"node-1","CheckID":"service:pg_demo/n1",)"));
  EXPECT_EQ(get("agent/service/deregister/pg_demo/n1").status, 200);
  EXPECT_EQ(bodyOf("agent/services"), "{}");
  EXPECT_EQ(get("agent/service/deregister/pg_demo/n1").status, 404);
}

TEST_F(ConsulAgent, ABrowserChangesNothingByGet) {
  put("agent/service/register", R"({"Name":"web"})");
  for (const char* header :
       {"Origin: http://evil.example\r\n", "Referer: http://evil.example/\r\n", "Sec-Fetch-Site: none\r\n"})
    EXPECT_EQ(request("GET", "agent/service/deregister/web", "", header).status, 403);
  EXPECT_THAT(bodyOf("agent/services"), HasSubstr("web"));
}

TEST_F(ConsulAgent, TakesReportsAndRenewalsBeyondTheWriteLimit) {
  put("agent/service/register", R"({"Name":"web","Check":{"TTL":"10s"}})");
  const std::string session = fieldIn(put("session/create", R"({"TTL":"10s"})").body, "ID");
  access_->limits.setMaxWritesPerSecond(1);
  for (int round = 0; round < 5; ++round) {
    for (const std::string verb : {"pass", "warn", "fail"}) {
      EXPECT_EQ(put("agent/check/" + verb + "/service:web").status, 200);
      EXPECT_EQ(get("agent/check/" + verb + "/service:web").status, 200);
    }
    EXPECT_EQ(put("agent/check/update/service:web", R"({"Status":"passing"})").status, 200);
    EXPECT_EQ(put("session/renew/" + session).status, 200);
    put("agent/check/register", R"({"Name":"other","TTL":"10s"})");
  }
  EXPECT_GT(access_->limits.refusedWrites(), 0U);
}

TEST_F(ConsulAgent, AServiceReportsHowItIs) {
  put("agent/service/register", R"({"Name":"web","Check":{"TTL":"10s"}})");
  EXPECT_EQ(get("agent/health/service/name/web").status, 503);
  EXPECT_EQ(put("agent/check/pass/service:web?note=fine").status, 200);
  EXPECT_THAT(bodyOf("agent/checks"), HasSubstr(R"("Status":"passing","Notes":"","Output":"fine")"));
  EXPECT_EQ(get("agent/health/service/id/web?format=text").body, "passing");
  put("agent/check/update/service:web", R"({"Status":"warning","Output":"slow"})");
  EXPECT_EQ(get("agent/health/service/id/web").status, 429);
  EXPECT_EQ(get("agent/health/service/id/none").status, 404);
}

TEST_F(ConsulAgent, ChecksComeAndGoBesideTheirService) {
  put("agent/service/register", R"({"Name":"web"})");
  EXPECT_EQ(put("agent/check/register", R"({"Name":"disk","TTL":"10s","ServiceID":"web","Status":"passing"})")
                .status,
            200);
  EXPECT_THAT(bodyOf("health/checks/web"), HasSubstr(R"("CheckID":"disk","Name":"disk","Status":"passing")"));
  EXPECT_EQ(put("agent/check/deregister/disk").status, 200);
  EXPECT_EQ(bodyOf("health/checks/web"), "[]");
  EXPECT_EQ(put("agent/check/register", R"({"Name":"x","TTL":"1s","ServiceID":"none"})").status, 500);
  EXPECT_EQ(put("agent/check/register", R"({"Name":"x","UDP":"h:1","Interval":"1s"})").status, 400);
}

// Sessions that name it would end with this check.
TEST_F(ConsulAgent, TheCheckOfEveryNodeIsNoBodysElse) {
  for (const char* id : {"node", "serfHealth"})
    EXPECT_EQ(put("agent/check/register", std::string(R"({"Name":")") + id + R"(","TTL":"10s"})").status, 500)
        << id;
}

TEST_F(ConsulAgent, MaintenanceTakesAServiceOrANodeOut) {
  put("agent/service/register", R"({"Name":"web"})");
  EXPECT_EQ(put("agent/service/maintenance/web?enable=true&reason=upgrade").status, 200);
  EXPECT_THAT(bodyOf("agent/checks"), HasSubstr(R"("Notes":"upgrade")"));
  EXPECT_EQ(bodyOf("health/service/web?passing"), "[]");
  put("agent/service/maintenance/web?enable=false");
  EXPECT_NE(bodyOf("health/service/web?passing"), "[]");
  put("agent/maintenance?enable=true");
  EXPECT_EQ(bodyOf("health/service/web?passing"), "[]");
  put("agent/maintenance?enable=false");
  EXPECT_NE(bodyOf("health/service/web?passing"), "[]");
  EXPECT_EQ(put("agent/maintenance").status, 400);
}

TEST_F(ConsulAgent, AProgramRunsOnlyWhereTheNodeAllowsIt) {
  services_.refusal = "check service:web: this node runs no programs";
  const RawResponse refusal =
      put("agent/service/register", R"({"Name":"web","Check":{"Args":["/bin/true"],"Interval":"1s"}})");
  EXPECT_EQ(refusal.status, 500);
  EXPECT_EQ(refusal.body, services_.refusal);
  EXPECT_EQ(bodyOf("agent/services"), "{}");
}

TEST_F(ConsulAgent, AServiceThatRegistersAgainStaysInMaintenance) {
  put("agent/service/register", R"({"Name":"web","Check":{"CheckID":"old","TTL":"10s"}})");
  put("agent/check/register", R"({"Name":"disk","TTL":"10s","ServiceID":"web","Status":"passing"})");
  EXPECT_EQ(put("agent/service/maintenance/web?enable=True").status, 200);
  put("agent/service/register", R"({"Name":"web"})");
  EXPECT_EQ(bodyOf("health/service/web?passing"), "[]");
  EXPECT_THAT(bodyOf("agent/checks"), testing::AllOf(HasSubstr("disk"), Not(HasSubstr("old"))));

  const std::uint64_t index = indexOf(get("health/service/web"));
  put("agent/service/register", R"({"Name":"web"})");
  EXPECT_EQ(indexOf(get("health/service/web")), index) << "nothing is new";
  put("agent/service/register?replace-existing-checks=true", R"({"Name":"web"})");
  EXPECT_EQ(bodyOf("agent/checks"), "{}");
}

TEST_F(ConsulAgent, EmptyFieldsCountAsNotGiven) {
  EXPECT_EQ(put("agent/service/register", R"({"Name":"web","Check":{}})").status, 200);
  ASSERT_EQ(
      put("agent/check/register", R"({"Name":"up","HTTP":"https://127.0.0.1/","TLSServerName":"web.example",)"
                                  R"("Interval":"1s","Timeout":"0s","TTL":"0s","TCP":"","Args":[]})")
          .status,
      200);
  const CheckSpec check = findCheck(*cluster_.state(), "node-1", "up")->spec;
  EXPECT_EQ(check.timeout, std::chrono::seconds(10));
  EXPECT_EQ(check.serverName, "web.example");
}

TEST_F(ConsulAgent, TheLongestIdLeavesRoomForItsChecks) {
  const std::string id(kMaxServiceNameBytes, 'i');
  EXPECT_EQ(put("agent/service/register", R"({"Check":{"TTL":"1s"},"Name":")" + id + "\"}").status, 200);
  EXPECT_EQ(put("agent/service/maintenance/" + id + "?enable=true").status, 200);
}

// Clients send a request again after a 500.
TEST_F(ConsulAgent, BadInputIsA400AndRegistersNothing) {
  for (const std::string field : {R"("Weights":{"Passing":70000})", R"("Tags":["a\nb"])",
                                  R"("Check":{"TTL":"1s","TCP":"127.0.0.1:1","Interval":"1s"})"})
    EXPECT_EQ(put("agent/service/register", R"({"Name":"web",)" + field + "}").status, 400) << field;
  EXPECT_EQ(put("agent/service/deregister/").status, 400);
  EXPECT_EQ(bodyOf("agent/services"), "{}");
}

TEST_F(ConsulAgent, ACheckOfTheConfigurationStays) {
  ServiceRecord service = fixedService("node-1", {"web", "", "", 80, {}, {}});
  service.checks.emplace_back().spec.id = "up";
  ASSERT_TRUE(cluster_.apply(RegisterService{service}).applied());
  EXPECT_THAT(put("agent/check/deregister/up").body, HasSubstr("change it there"));
  put("agent/check/register", R"({"Name":"up","ServiceID":"web","TTL":"1h","Status":"passing"})");
  put("catalog/deregister", R"({"Node":"node-1","CheckID":"up"})");
  EXPECT_EQ(bodyOf("health/service/web?passing"), "[]");
}

TEST_F(ConsulAgent, RedirectsItsUiPathToTheWebUi) {
  cluster_.view.httpAddress = "10.0.0.1:8080";
  for (const std::string path : {"/ui", "/ui/", "/ui/dc1/services"}) {
    const RawResponse response =
        http::test::exchange(server_.port(), "GET " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");
    EXPECT_EQ(response.status, 302) << path;
    EXPECT_EQ(response.header("Location"), "http://10.0.0.1:8080/ui/");
  }
}

}  // namespace
}  // namespace clusterkit::consul
