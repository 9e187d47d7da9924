// Services over HTTP: registered, reported, found and removed.
#include <gmock/gmock.h>

#include "api/support/api_fixture.hpp"
#include "base/json_body.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit::http::test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class ServicesOverHttp : public ApiTest {
 protected:
  ServicesOverHttp() { cluster_.upgrade(); }
  void refuses(const std::string& body, const std::string& message) {
    const RawResponse response = put("/v1/services/web/a", body);
    expectError(response, 400, "invalid", "not_applied");
    EXPECT_THAT(response.body, HasSubstr(message)) << body;
  }
};

TEST_F(ServicesOverHttp, AreRegisteredReportedFoundAndRemoved) {
  const RawResponse added =
      put("/v1/services/web/web-1", R"({"port":8080,"tags":["eu","v2"],"meta":{"rack":"7"},)"
                                    R"("checks":[{"ttl":"30s","notes":"by itself"}]})");
  ASSERT_EQ(added.status, 200) << added.body;
  EXPECT_THAT(added.body,
              HasSubstr(R"({"service":"web","id":"web-1","node":"node-1","address":"127.0.0.1","port":8080,)"
                        R"("status":"critical","tags":["eu","v2"],"meta":{"rack":"7"})"));
  EXPECT_THAT(get("/v1/services/web?passing=true").body, HasSubstr(R"("instances":[])"));
  const RawResponse passed = post("/v1/services/web/web-1/pass?note=fine");
  EXPECT_EQ(passed.body, R"({"check":"service:web-1","status":"passing"})");
  EXPECT_THAT(get("/v1/services/web?passing=true&tag=eu&tag=v2").body,
              HasSubstr(R"("status":"passing","output":"fine","notes":"by itself","ttl":"30s")"));
  EXPECT_THAT(get("/v1/services/web?tag=us").body, HasSubstr(R"("instances":[])"));
  EXPECT_EQ(get("/v1/services").body,
            R"({"services":[{"service":"web","instances":1,"passing":1,"warning":0,)"
            R"("critical":0,"tags":["eu","v2"]}]})");
  EXPECT_EQ(request("DELETE", "/v1/services/web/web-1").status, 200);
  expectError(request("DELETE", "/v1/services/web/web-1"), 404, "not_found", "not_applied");
  EXPECT_EQ(get("/v1/services").body, R"({"services":[]})");
}

TEST_F(ServicesOverHttp, HaveAsManyTagsAsFitTheirSize) {
  std::string tags = R"("tags":[")" + std::string(2000, 't') + '"';
  for (int i = 0; i < 1000; ++i) tags += ",\"" + std::to_string(i) + '"';
  EXPECT_EQ(put("/v1/services/web/a", "{" + tags + "]}").status, 200);
  EXPECT_THAT(get("/v1/services/web?tag=999").body, HasSubstr(tags));
}

TEST_F(ServicesOverHttp, AreListedAnewAfterEachChangeAndOnlyInTheirOwnCase) {
  put("/v1/services/web/a", R"({"checks":[{"ttl":"30s"}]})");
  const std::vector<std::string> lists = {"/v1/services", "/v1/services/web", "/v1/prometheus-targets"};
  for (const char* report : {"pass", "warn"}) {
    std::map<std::string, std::string> before;
    for (const std::string& list : lists) before[list] = get(list).body;
    post(std::string("/v1/services/web/a/") + report);
    for (const std::string& list : lists) EXPECT_NE(get(list).body, before[list]) << list;
  }
  EXPECT_THAT(get("/v1/services/Web").body, HasSubstr(R"("instances":[])"));
}

TEST_F(ServicesOverHttp, SayWhyTheyAreNotPassing) {
  const auto has = [](const std::string& problem) { return HasSubstr(R"("problem":")" + problem + R"(")"); };
  put("/v1/services/web/a", R"({"checks":[{"ttl":"30s"}]})");
  post("/v1/services/web/a/warn?note=slow%0Adetails");
  EXPECT_THAT(get("/v1/services/web").body, has("slow"));
  post("/v1/services/web/a/pass");
  EXPECT_THAT(get("/v1/services/web").body, has(""));
  ServiceRecord node;
  node.node = "node-1";
  CheckSpec& maintenance = node.checks.emplace_back().spec;
  maintenance.id = maintenanceCheckId("");
  maintenance.notes = "new disk";
  ASSERT_TRUE(cluster_.apply(RegisterService{node}).applied());
  EXPECT_THAT(get("/v1/services/web").body, has("its node: maintenance: new disk"));
}

TEST_F(ServicesOverHttp, AnyNodeRegistersThemForAnother) {
  EXPECT_THAT(put("/v1/services/web/a%2Fb?node=node-2", R"({"port":80})").body,
              HasSubstr(R"("id":"a/b","node":"node-2","address":"127.0.0.1","port":80,"status":"passing")"));
  expectError(put("/v1/services/web/a?node=node-9", "{}"), 404, "not_found", "not_applied");
  EXPECT_EQ(request("DELETE", "/v1/services/web/a%2Fb?node=node-2").status, 200);
}

TEST_F(ServicesOverHttp, WhatIsWrongIsNamed) {
  refuses(R"({"prot":80})", "field prot is not known here; allowed: address, port,");
  refuses(R"({"port":65536})", "port 65536 is above 65535");
  refuses(R"({"checks":[{"interval":"5s"}]})",
          "a check has ttl, http, tcp, grpc or script; this one has interval");
  refuses(R"({"checks":[{"ttl":"5s","tcp":"a:1"}]})", "a check has one of ttl, http, tcp, grpc and script");
  refuses(R"({"checks":[{"tcp":"a:1","interval":"5"}]})", "'5' is not a duration; expected 500ms, 10s, 5m");
  refuses(R"({"checks":[{"tcp":"a:1","interval":"1ms"}]})", "an interval is from 10ms to a year");
  refuses(R"({"checks":[{"ttl":"5s","timeout":"1s"}]})", "timeout is not known here");
  refuses(R"({"checks":[{"http":"http://a/","tls":true}]})", "tls is not known here");
  refuses(R"({"checks":[{"grpc":"a:1","failures_before_warning":3}]})", "is above failures_before_critical");
  refuses(R"({"checks":[{"ttl":"5s","status":"fine"}]})", "expected passing, warning or critical");
  services_.refusal = "check service:a: scripts are not allowed on this node";
  refuses(R"({"checks":[{"script":["/bin/true"]}]})", "scripts are not allowed on this node");
  EXPECT_TRUE(cluster_.state()->services.empty()) << "nothing is half registered";
}

TEST_F(ServicesOverHttp, AcceptsTheDefaultsThatGeneratedClientsSendForEveryKindOfCheck) {
  const std::string defaults = R"({"checks":[{"interval":"10s","timeout":"10s","method":"GET","headers":{},)"
                               R"("tls":false,"any_certificate":false,"no_redirects":false,"script":)";
  for (const char* rest : {R"([],"ttl":"30s")", R"([],"http":"http://a/")", R"([],"tcp":"a:1")",
                           R"([],"grpc":"a:1")", R"(["/bin/true"])"})
    EXPECT_EQ(put("/v1/services/web/a", defaults + rest + "}]}").status, 200) << rest;
  refuses(defaults + "[]}]}", "script is empty");
  refuses(R"({"checks":[{"tcp":"a:1","method":"PUT"}]})", "method is not known here");
}

TEST_F(ServicesOverHttp, PublishesTheHostOfTheNodeForAWildcardAddress) {
  for (const std::string rest : {R"("0.0.0.0"})", R"("::"})", R"("0.0.0.0","cluster_wide":true})"}) {
    EXPECT_THAT(put("/v1/services/web/a", R"({"port":80,"address":)" + rest).body,
                HasSubstr(R"("address":"127.0.0.1")"));
    EXPECT_THAT(get("/v1/prometheus-targets").body, HasSubstr("127.0.0.1:80"));
  }
}

TEST_F(ServicesOverHttp, RestoresAHiddenUrlOnlyForTheSameInstanceAndServer) {
  NodeSpec remote = cluster_.state()->findNode("node-3")->spec;
  remote.httpAddress = "192.0.2.3:8080";
  ASSERT_TRUE(cluster_.apply(UpdateNode{remote}).applied());
  const auto body = [](const std::string& url) { return R"({"checks":[{"http":")" + url + R"("}]})"; };
  // Registers the URL on another node, and returns the URL that a copy on this node gets.
  const auto copy = [&](const std::string& from, const std::string& url, const std::string& shown) {
    EXPECT_EQ(put("/v1/services/web/" + from, body(url)).status, 200);
    const RawResponse response = put("/v1/services/web/a", body(shown));
    if (response.status != 200) return std::to_string(response.status);
    const std::string stored = findCheck(*cluster_.state(), "node-1", "service:a")->spec.target;
    request("DELETE", "/v1/services/web/a");
    return stored;
  };
  EXPECT_EQ(copy("b?node=node-2", "http://pod/?k=1", "http://pod/?***"), "http://pod/?***");
  EXPECT_EQ(copy("a?node=node-2", "http://pod/?k=1", "http://pod/?***"), "http://pod/?k=1");
  EXPECT_EQ(copy("a?node=node-2", "http://u:p@pod/", "http://***@pod/"), "http://u:p@pod/");
  EXPECT_EQ(copy("a?node=node-2", "http://u:p@pod/", "http://***@other/"), "http://***@other/");
  EXPECT_EQ(copy("a?node=node-3", "http://localhost/?k=1", "http://localhost/?***"), "http://localhost/?***");
  EXPECT_EQ(copy("a?node=node-2", "http://localhost/?k=2", "http://localhost/?***"), "http://localhost/?k=2");
  EXPECT_EQ(copy("a?node=node-2", "http://pod/?k=1", "http://pod/other?***"), "http://pod/other?***");
  EXPECT_EQ(copy("a?node=node-3", "http://pod/?k=2", "http://pod/?***"), "http://pod/?***");
}

TEST_F(ServicesOverHttp, KeepsTheFormerNodesUnlessARegistrationNamesANodeOrAnotherAddress) {
  const auto stillReturns = [this](const std::string& query, const std::string& address) {
    cluster_.apply(RegisterService{{.node = "node-2",
                                    .spec = {"web", "a", "pod", 0, {}, {}},
                                    .clusterWide = true,
                                    .formerNodes = {"node-3"}}});
    put("/v1/services/web/a" + query, R"({"cluster_wide":true,"address":")" + address + "\"}");
    return !cluster_.state()->services.first()->value->formerNodes.empty();
  };
  EXPECT_TRUE(stillReturns("", "pod"));
  EXPECT_FALSE(stillReturns("", "other"));
  EXPECT_FALSE(stillReturns("?node=node-2", "pod"));
}

TEST_F(ServicesOverHttp, AReportNamesItsCheckWhereThereAreSeveral) {
  ASSERT_EQ(
      put("/v1/services/web/a", R"({"checks":[{"ttl":"5s"},{"id":"mine","ttl":"5s"},{"tcp":"a:1"}]})").status,
      200);
  expectError(post("/v1/services/web/a/warn"), 400, "invalid", "not_applied");
  EXPECT_EQ(post("/v1/services/web/a/warn?check=mine").body, R"({"check":"mine","status":"warning"})");
  EXPECT_EQ(post("/v1/services/web/a/fail?check=service%3Aa%3A1").status, 200);
  expectError(post("/v1/services/web/a/pass?check=no"), 404, "not_found", "not_applied");
}

TEST_F(ServicesOverHttp, CredentialsOfAChecksRequestAreNotShown) {
  const RawResponse added =
      put("/v1/services/web/a",
          R"({"checks":[{"http":"http://a/","headers":{"Authorization":"Bearer abc"},"body":"abc"}]})");
  ASSERT_EQ(added.status, 200) << added.body;
  EXPECT_THAT(added.body + get("/v1/services/web").body,
              AllOf(HasSubstr("http://a/"), Not(HasSubstr("abc"))));
}

TEST_F(ServicesOverHttp, AreTargetsOfPrometheus) {
  put("/v1/services/web/a", R"({"port":9100,"tags":["eu"],"meta":{"metrics-path":"/m"}})");
  put("/v1/services/mail/m", R"({"address":"::1","port":25})");
  EXPECT_EQ(
      get("/v1/prometheus-targets?service=web").body,
      R"([{"targets":["127.0.0.1:9100"],"labels":{"__meta_clusterkit_service":"web","__meta_clusterkit_id":"a",)"
      R"("__meta_clusterkit_node":"node-1","__meta_clusterkit_status":"passing","__meta_clusterkit_tags":",eu,",)"
      R"("__meta_clusterkit_meta_metrics_path":"/m"}}])");
  EXPECT_THAT(get("/v1/prometheus-targets").body, AllOf(HasSubstr(R"(["[::1]:25"])"), HasSubstr("9100")));
}

TEST_F(ServicesOverHttp, AreNotRemovedUnderAnotherName) {
  put("/v1/services/db/one", "{}");
  expectError(request("DELETE", "/v1/services/web/one", "", "Idempotency-Key: k\r\n"), 404, "not_found",
              "not_applied");
  EXPECT_THAT(get("/v1/services/db").body, HasSubstr(R"("id":"one")"));
}

TEST_F(ServicesOverHttp, ListOnlyTheInstancesOfOneNodeOnRequest) {
  put("/v1/services/web/web-1", "{}");
  put("/v1/services/web/web-2?node=node-2", "{}");
  put("/v1/services/mail/mail-1", "{}");
  const std::string body = get("/v1/services?node=node-2").body;
  EXPECT_THAT(body, HasSubstr(R"({"services":[{"service":"web","instances":1,)"));
  EXPECT_THAT(body, HasSubstr(R"("instances":[{"service":"web","id":"web-2",)"));
  EXPECT_THAT(body, testing::Not(testing::AnyOf(HasSubstr("web-1"), HasSubstr("mail"))));
  EXPECT_EQ(get("/v1/services?node=").status, 400);
}

TEST_F(ServicesOverHttp, ForwardsToAClusterWideInstance) {
  put("/v1/services/web/a?node=node-2",
      R"({"address":"pod","cluster_wide":true,"checks":[{"ttl":"1m30s"}]})");
  for (const std::string flag : {"passing", "passing=1", "passing=True"})
    EXPECT_THAT(get("/v1/services/web?" + flag).body, HasSubstr(R"("instances":[])")) << flag;
  for (const std::string bad : {"passing=", "tag", "node", "since=7", "wait=1h"})
    EXPECT_EQ(get("/v1/services/web?" + bad).status, 400) << bad;
  EXPECT_EQ(post("/v1/services/web/a/pass").status, 200);
  EXPECT_THAT(get("/v1/services/web?passing").body, HasSubstr("node-2"));
  EXPECT_THAT(put("/v1/services/web/a/maintenance", "").body, HasSubstr("node-2"));
  for (int attempt = 0; attempt < 2; ++attempt)
    EXPECT_EQ(request("DELETE", "/v1/services/web/a", "", "Idempotency-Key: k\r\n").status, 200);
  EXPECT_EQ(get("/v1/services").body, R"({"services":[]})");
}

TEST_F(ServicesOverHttp, NamesTheNodeOfAnotherNodesInstanceAndLeavesItAlone) {
  const std::string target = "/v1/services/web/a";
  for (const std::string address : {"pod", "0.0.0.0", ""}) {
    put(target + "?node=node-2", R"({"checks":[{"ttl":"30s"}],"address":")" + address + "\"}");
    for (const RawResponse& refused :
         {request("DELETE", target), post(target + "/pass"), put(target + "/maintenance", ""),
          request("DELETE", target + "/maintenance")}) {
      expectError(refused, 404, "not_found", "not_applied");
      EXPECT_THAT(refused.body, HasSubstr("node node-2 has one: ask 127.0.0.1:8002, add ?node=node-2 (in the "
                                          "CLI, --node), or register the instance with cluster_wide"));
    }
    EXPECT_EQ(post(target + "/pass?node=node-2").status, 200);
  }
}

TEST_F(ServicesOverHttp, SendsTheReportsOfAClusterWideInstanceAwayFromANodeThatIsCutOff) {
  put("/v1/services/web/wide", R"({"address":"pod","cluster_wide":true,"checks":[{"ttl":"30s"}]})");
  put("/v1/services/web/local", R"({"checks":[{"ttl":"30s"}]})");
  cluster_.stall(Stall{.writes = true, .waits = {Wait{WaitCause::Engine}}});
  EXPECT_EQ(post("/v1/services/web/wide/warn").status, 200);
  cluster_.stall(Stall{.writes = true, .reads = true, .waits = {Wait{WaitCause::Engine}}});
  EXPECT_EQ(post("/v1/services/web/wide/pass").status, 503);
  EXPECT_EQ(services_.lastReport("service:wide")->status, CheckStatus::Passing);
  EXPECT_EQ(post("/v1/services/web/local/pass").status, 200);
}

TEST_F(ServicesOverHttp, NeverTakesTheNameForAnInstanceWithADerivedId) {
  const auto add = [this](const std::string& id, const std::string& address) {
    return put("/v1/services/web/" + id + "?node=node-2",
               R"({"port":80,"cluster_wide":true,"checks":[{"ttl":"30s"}],"address":")" + address + "\"}");
  };
  add("web@pod-1:80", "pod-1");
  for (const RawResponse& refused :
       {request("DELETE", "/v1/services/web/web"), post("/v1/services/web/web/pass")}) {
    expectError(refused, 404, "not_found", "not_applied");
    EXPECT_THAT(refused.body, HasSubstr("by its id, such as web@pod-1:80"));
  }
  EXPECT_EQ(request("DELETE", "/v1/services/web/web@pod-1:80").status, 200);

  add("web", "pod-1");
  EXPECT_THAT(add("web@pod-1:80", "pod-1").body, HasSubstr(R"("id":"web",)")) << "it is the same program";
  EXPECT_THAT(add("web@pod-2:80", "pod-2").body, HasSubstr(R"("id":"web@pod-2:80",)"));
  EXPECT_THAT(request("DELETE", "/v1/services/web/web@pod-1:80").body, HasSubstr(R"("id":"web",)"));
}

TEST_F(ServicesOverHttp, LeavesAnInstanceToItsOtherRuns) {
  const std::string target = "/v1/services/web/a", body = R"({"checks":[{"ttl":"30s"}]})";
  for (const std::string run : {"a1", "b2"}) put(target, body, "X-ClusterKit-Run: " + run + "\r\n");
  for (const std::string bad : {"0", "run", ""})
    expectError(request("DELETE", target, "", "X-ClusterKit-Run: " + bad + "\r\n"), 400, "invalid",
                "not_applied");
  for (const std::string run : {"b2", "a1"}) {
    EXPECT_THAT(get("/v1/services/web").body, HasSubstr(R"("id":"a")"));
    EXPECT_EQ(request("DELETE", target, "", "X-ClusterKit-Run: " + run + "\r\n").status, 200);
  }
  EXPECT_EQ(get("/v1/services").body, R"({"services":[]})");
}

TEST_F(ServicesOverHttp, KeepsTheMaintenanceOfAnInstanceWhoseProgramRestarts) {
  const std::string target = "/v1/services/web/a", body = R"({"checks":[{"ttl":"30s","status":"passing"}]})";
  const std::string run = "X-ClusterKit-Run: a1\r\n";
  put(target, body, run);
  put(target + "/maintenance?reason=deploy", "");
  EXPECT_EQ(request("DELETE", target, "", run).status, 200);
  EXPECT_THAT(get("/v1/services/web").body,
              HasSubstr(R"("problem":"maintenance: deploy; its program has deregistered")"));
  expectError(post(target + "/pass"), 404, "not_found", "not_applied");
  EXPECT_THAT(put(target, body, run).body, HasSubstr(R"("problem":"maintenance: deploy")"));
  EXPECT_EQ(request("DELETE", target, "", run).status, 200);
  EXPECT_EQ(request("DELETE", target + "/maintenance").status, 200);
  EXPECT_EQ(get("/v1/services").body, R"({"services":[]})");
}

TEST_F(ApiTest, IgnoresTheRunOfAnInstanceBelowLevel8) {
  for (const std::string run : {"a1", "b2"})
    EXPECT_EQ(put("/v1/services/web/a", R"({"checks":[{"ttl":"30s"}]})", "X-ClusterKit-Run: " + run + "\r\n")
                  .status,
              200);
  EXPECT_EQ(post("/v1/services/web/a/pass", "", "X-ClusterKit-Run: a1\r\n").status, 200);
  EXPECT_EQ(request("DELETE", "/v1/services/web/a", "", "X-ClusterKit-Run: a1\r\n").status, 200);
  EXPECT_EQ(get("/v1/services").body, R"({"services":[]})");
}

TEST_F(ServicesOverHttp, TakesReportsAndRenewalsBeyondTheWriteLimit) {
  put("/v1/services/web/a", R"({"checks":[{"ttl":"30s"}]})");
  const std::string session = JsonBody(post("/v1/sessions", "{}").body).requiredText("id");
  access_->limits.setMaxWritesPerSecond(1);
  for (int round = 0; round < 5; ++round) {
    for (const std::string verb : {"pass", "warn", "fail"})
      EXPECT_EQ(post("/v1/services/web/a/" + verb).status, 200);
    EXPECT_EQ(post("/v1/sessions/" + session + "/renew").status, 200);
    put("/v1/services/web/b", "{}");
  }
  EXPECT_GT(access_->limits.refusedWrites(), 0U);
}

TEST_F(ServicesOverHttp, KeepsOneInstanceOfAClusterWideId) {
  const std::string target = "/v1/services/web/web", body = R"({"address":"pod","cluster_wide":true})";
  refuses(R"({"cluster_wide":true})", "needs its own address");
  for (const std::string node : {"node-1", "node-2", "node-3"}) put(target + "?node=" + node, "{}");
  EXPECT_THAT(put(target, body).body, HasSubstr(R"("node":"node-2")"));
  expectError(put(target, "{}"), 409, "conflict", "not_applied");
  put(target + "/maintenance", "");
  EXPECT_THAT(put(target + "?node=node-3", body).body, HasSubstr(R"("problem":"maintenance")"));
  EXPECT_THAT(request("DELETE", target).body, HasSubstr("node-3"));
  EXPECT_EQ(get("/v1/services").body, R"({"services":[]})");
}

TEST_F(ServicesOverHttp, WaitsUntilTheNamedServiceChanges) {
  const std::string before = get("/v1/services/web").body;
  const std::string target = "/v1/services/web?since=" + JsonBody(before).requiredText("cursor");
  RawClient client(server_.port());
  client.send("GET " + target + "&wait=1m0s HTTP/1.1\r\nHost: test\r\n\r\n");
  put("/v1/services/db/b", "{}");
  EXPECT_EQ(get(target + "&wait=10ms").body, before);
  put("/v1/services/web/a", "{}");
  EXPECT_THAT(client.receive().value_or(RawResponse()).body, HasSubstr(R"("id":"a")"));
  const std::string ofAnotherCluster = "00000000000000ff-999999-0000000000000000";
  EXPECT_EQ(get("/v1/services/web?wait=5m&since=" + ofAnotherCluster).status, 200);
}

}  // namespace
}  // namespace clusterkit::http::test
