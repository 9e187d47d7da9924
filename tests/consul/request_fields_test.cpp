// Every field and parameter that the port accepts takes effect. The others are refused.
#include "base/units.hpp"
#include "cluster/model/services.hpp"
#include "consul/wire/check_definition.hpp"
#include "consul_fixture.hpp"

namespace clusterkit::consul {
namespace {

using testing::AllOf;

class ConsulFields : public ConsulTest {
 protected:
  RawResponse service(const std::string& fields) const {
    return put("agent/service/register", R"({"Name":"web",)" + fields + "}");
  }
  CheckSpec check(const std::string& fields) const {
    const RawResponse response = put("agent/check/register", R"({"Name":"c",)" + fields + "}");
    EXPECT_EQ(response.body, "") << fields;
    return response.status == 200 ? findCheck(*cluster_.state(), "node-1", "c")->spec : CheckSpec();
  }
  RawResponse external(const std::string& fields, const std::string& node = "far") const {
    return put("catalog/register", R"({"Address":"10.1.10.9","Node":")" + node + "\"," + fields + "}");
  }
  const std::string kId = R"("ID":"11111111-2222-3333-4444-555555555555")";
};

TEST_F(ConsulFields, ACheckInSnakeCaseBelongsToItsServiceAndNotToTheNode) {
  put("agent/service/register", R"({"name":"a","enable_tag_override":true})");
  put("agent/service/register", R"({"name":"b"})");
  put("agent/check/register", R"({"name":"of-a","ServiceID":"","service_id":"a","ttl":"10m"})");
  EXPECT_THAT(bodyOf("health/service/a"), AllOf(HasSubstr("of-a"), HasSubstr(R"("EnableTagOverride":true)")));
  EXPECT_NE(bodyOf("health/service/b?passing"), "[]");
}

TEST_F(ConsulFields, TwoSpellingsWithTwoValuesAreRefused) {
  EXPECT_EQ(service(R"("Port":1,"port":1)").status, 200);
  EXPECT_EQ(service(R"("Port":1,"port":2)").body,
            "Request decode failed: 'Port' and 'port' are one field with two values");
}

TEST_F(ConsulFields, OneThatIsNotServedIsRefusedOnEveryRouteAndChangesNothing) {
  external(R"("Service":{"Service":"db"})");
  check(R"("TTL":"1h")");
  const LogIndex before = cluster_.state()->appliedIndex;
  for (const auto& [path, body] : std::vector<std::pair<std::string, std::string>>{
           {"agent/service/register", R"({"Name":"web","SocketPath":1})"},
           {"agent/service/register", R"({"Name":"web","Weights":{"SocketPath":1}})"},
           {"agent/service/register", R"({"Name":"web","Check":{"TTL":"1h","SocketPath":"x"}})"},
           {"agent/service/register", R"({"Name":"web","TaggedAddresses":{"wan":{"SocketPath":1}}})"},
           {"agent/check/register", R"({"Name":"c","TTL":"1h","SocketPath":true})"},
           {"agent/check/update/c", R"({"Status":"passing","SocketPath":[1]})"},
           {"catalog/register", R"({"Node":"far","Address":"a","SocketPath":{"a":1}})"},
           {"catalog/register", R"({"Node":"far","Address":"a","Check":{"Name":"c","SocketPath":1}})"},
           {"catalog/register",
            R"({"Node":"far","Address":"a","Check":{"Name":"c","Definition":{"SocketPath":1}}})"},
           {"catalog/deregister", R"({"Node":"far","SocketPath":"db"})"},
           {"txn", R"([{"KV":{"Verb":"set","Key":"a","SocketPath":1}}])"}}) {
    const RawResponse response = put(path, body);
    EXPECT_EQ(response.status, 400) << body;
    EXPECT_THAT(response.body, testing::EndsWith(R"(: json: unknown field "SocketPath")")) << body;
  }
  EXPECT_EQ(cluster_.state()->appliedIndex, before);
}

TEST_F(ConsulFields, AMisspelledOneIsRefusedAndAnUnknownOneIsLogged) {
  EXPECT_EQ(service(R"("Tag":["eu"])").body, R"(Request decode failed: json: unknown field "Tag")");
  EXPECT_EQ(service(R"("Colour":"red")").status, 200);
  EXPECT_THAT(ignored(), testing::ElementsAre(testing::EndsWith(": Colour")));
}

TEST_F(ConsulFields, APortInTheAddressOfANodeCountsForAServiceWithoutOne) {
  put("catalog/register", R"({"Node":"far","Address":"db.example:9187","Service":{"Service":"db"}})");
  const auto state = cluster_.state();
  EXPECT_EQ(addressOf(*state, *findService(*state, "far", "db")), "db.example:9187");
}

TEST_F(ConsulFields, ThoseThatMeanNothingAreFine) {
  EXPECT_EQ(service(R"("Kind":"","Proxy":{"Mode":"","MeshGateway":{},"Upstreams":[]},"Locality":null,)"
                    R"("Connect":{"Native":false,"SidecarService":null},"Namespace":"default","Odd":0,)"
                    R"("Check":{"Timeout":"0s","TLSSkipVerify":false,"FailuresBeforeCritical":0})")
                .body,
            "");
  EXPECT_EQ(check(R"("TTL":"1h","Method":"GET","Shell":"/bin/sh","FailuresBeforeCritical":3)"),
            check(R"("TTL":"1h")"));
}

TEST_F(ConsulFields, WhatWasReadCanBeRegisteredAgain) {
  service(R"("Port":80,"TaggedAddresses":{"wan":{"Address":"a","Port":1}},"Check":{"TTL":"1h"})");
  const std::string read = bodyOf("agent/service/web"), checks = bodyOf("health/checks/web");
  EXPECT_EQ(put("agent/service/register", read).body, "");
  EXPECT_EQ(external(R"("Service":)" + read).body, "true");
  const std::string moved = R"([{"Node":"far")" + checks.substr(checks.find(','));
  EXPECT_EQ(external(R"("Checks":)" + moved).body, "true");
}

TEST_F(ConsulFields, AServiceOfAMeshIsRefused) {
  for (const char* field : {R"("Kind":"connect-proxy")", R"("Proxy":{"DestinationServiceName":"db"})",
                            R"("Connect":{"Native":true})", R"("Connect":{"sidecar_service":{}})"})
    EXPECT_THAT(service(field).body, StartsWith("Connect must be enabled")) << field;
  EXPECT_EQ(bodyOf("agent/services"), "{}");
}

TEST_F(ConsulFields, TheOptionsOfACheckReachItsDefinition) {
  const CheckSpec http =
      check(R"("HTTP":"http://a/","Interval":"1s","disable_redirects":true,"OutputMaxSize":10,)"
            R"("SuccessBeforePassing":2,"FailuresBeforeWarning":3,"failures_before_critical":4)");
  EXPECT_TRUE(http.noRedirects);
  EXPECT_EQ(std::tuple(http.successesBeforePassing, http.failuresBeforeWarning, http.failuresBeforeCritical,
                       http.outputBytes),
            std::tuple(2U, 3U, 4U, 10U));
  const CheckSpec grpc = check(R"("GRPC":"a:1/shop","GRPCUseTLS":true,"TLSServerName":"b","Interval":"1s")");
  EXPECT_EQ(std::tuple(grpc.kind, grpc.target, grpc.tls, grpc.serverName),
            std::tuple(CheckKind::Grpc, "a:1/shop", true, "b"));
  const std::string tcp = R"("TCP":"a:1","TLSSkipVerify":true,"Interval":"1s","OutputMaxSize":9000,)";
  const CheckSpec secure = check(tcp + R"("TCPUseTLS":true)"), plain = check(tcp + R"("GRPCUseTLS":true)");
  EXPECT_TRUE(secure.tls && secure.anyCertificate);
  EXPECT_FALSE(plain.tls || plain.anyCertificate);
  EXPECT_EQ(plain.outputBytes, 0U) << "the limit can only be lowered";
}

TEST_F(ConsulFields, ACheckThatContradictsItselfIsRefused) {
  for (const char* fields : {R"("TCP":"a:1","GRPC":"a:1","Interval":"1s")", R"("TTL":"1h","ServiceID":"db")",
                             R"("TCP":"a:1","Interval":"1s","FailuresBeforeWarning":2)"})
    EXPECT_THAT(service(std::string(R"("Check":{)") + fields + "}").body, StartsWith("Invalid check: "));
}

TEST_F(ConsulFields, TaggedAddressesComeBackInEveryListAndWakeItsReaders) {
  const std::string addresses =
      R"({"grpc":{"Address":"grpc://a:9","Port":9},"http":{"Address":"http://a","Port":0}})";
  service(R"("Port":1)");
  const std::uint64_t before = indexOf(get("health/service/web"));
  service(R"("Port":1,"tagged_addresses":)" + addresses);
  EXPECT_GT(indexOf(get("health/service/web")), before);
  for (const char* path :
       {"agent/services", "health/service/web", "catalog/service/web", "catalog/node/node-1"})
    EXPECT_THAT(bodyOf(path), HasSubstr("TaggedAddresses\":" + addresses)) << path;
}

TEST_F(ConsulFields, AnAddressIsFreeTextInWhichOtherLookupsFindTheHost) {
  for (const auto& [address, host] :
       std::map<std::string, std::string>{{"http://ann@a.example:80/x", "a.example"},
                                          {"10.0.0.7:80", "10.0.0.7"},
                                          {"https://[::1]:80", "::1"},
                                          {"fd00::7", "fd00::7"},
                                          {"unix:///run/a", "unix:///run/a"}}) {
    service(R"("Address":")" + address + '"');
    EXPECT_EQ(fieldIn(bodyOf("agent/service/web"), "Address"), address);
    const auto state = cluster_.state();
    EXPECT_EQ(hostOf(*state, *findService(*state, "node-1", "web")), host);
  }
}

TEST_F(ConsulFields, AServiceHasAsManyTagsAsFitItsSize) {
  std::string tags = R"("Tags":[")" + std::string(2000, 't') + '"';
  for (int i = 0; i < 1000; ++i) tags += ",\"" + std::to_string(i) + '"';
  EXPECT_EQ(service(tags + "]").status, 200);
  EXPECT_THAT(bodyOf("health/service/web?tag=999"), HasSubstr(tags));
  EXPECT_EQ(service(tags + ",\"" + std::string(60'000, 't') + "\"]").status, 400);
}

TEST_F(ConsulFields, AnExternalNodeKeepsItsIdAndAddressesWhenItsUpdateIsSkipped) {
  external(kId + R"(,"TaggedAddresses":{"wan":"far.example"})");
  external(R"("SkipNodeUpdate":true,"Service":{"Service":"db","Weights":{"Passing":0,"Warning":0}})", "FAR");
  EXPECT_THAT(bodyOf("catalog/service/db"),
              AllOf(HasSubstr(kId + R"(,"Node":"far")"), HasSubstr(R"({"wan":"far.example"})"),
                    HasSubstr(R"({"Passing":1,"Warning":1})")));
  EXPECT_THAT(external(kId, "other").body, StartsWith("Bad node ID: node far has it"));
  EXPECT_THAT(external(R"("ID":"7")").body, StartsWith("Bad node ID"));
}

TEST_F(ConsulFields, AnExternalCheckShowsItsDefinitionAndThatOfAMemberDoesNot) {
  const std::string probe = R"("HTTP":"http://a/","Header":{"X-A":["1"]},"Interval":"90s")";
  external(R"("Check":{"Name":"up","Definition":{)" + probe + "}}");
  EXPECT_THAT(bodyOf("health/node/far"),
              AllOf(HasSubstr(R"("Type":"http","Definition":{"HTTP":"http://a/")"),
                    HasSubstr(R"("Header":{"X-A":["1"]})"), HasSubstr(R"("Interval":"1m30s")")));
  external(R"("Check":{"Name":"up","Definition":{"ScriptArgs":["/bin/ping","-a","sesame"]}})");
  EXPECT_THAT(bodyOf("health/node/far"), HasSubstr(R"("ScriptArgs":["/bin/ping","***"])"));
  check(probe);
  EXPECT_THAT(bodyOf("health/node/node-1"), Not(HasSubstr("X-A")));
  EXPECT_THAT(external(R"("Check":{"Name":"up","Node":"other"})").body, HasSubstr("does not match"));
}

TEST_F(ConsulFields, TheTimesOfADefinitionAreWrittenAsGoWritesThem) {
  for (const char* text : {"0s", "7ns", "1.5µs", "250ms", "1.05s", "1m0s", "1m30s", "25h0m0.5s"})
    EXPECT_EQ(formatGoDuration(parseGoDuration(text).value_or(Duration(1))), text);
}

TEST_F(ConsulFields, ADeregistrationWithAServiceAndItsCheckRemovesOnlyTheCheck) {
  external(R"("Service":{"Service":"db"},"Checks":[{"Name":"up","ServiceID":"db"},{"Name":"ping"}])");
  EXPECT_EQ(put("catalog/deregister", R"({"Node":"far","ServiceID":"db","CheckID":"ping"})").status, 400);
  EXPECT_EQ(put("catalog/deregister", R"({"node":"Far","service_id":"db","check_id":"up"})").body, "true");
  EXPECT_NE(findService(*cluster_.state(), "far", "db"), nullptr);
  EXPECT_EQ(findCheck(*cluster_.state(), "far", "up"), nullptr);
}

TEST_F(ConsulFields, ASessionRefusesAMisspelledFieldAndTakesAForeignOne) {
  EXPECT_EQ(put("session/create", R"({"TLL":"15s"})").status, 400) << "it would never expire";
  EXPECT_EQ(put("session/create", R"({"Namespace":"team"})").status, 400);
  EXPECT_THAT(bodyOf("session/info/" + newSession(R"({"CreateIndex":7,"node":"NODE-2","lock_delay":"2s"})")),
              HasSubstr(R"("Node":"node-2","LockDelay":2000000000)"));
}

TEST_F(ConsulFields, ASessionWithChecksOfServicesStillEndsWithItsNode) {
  service(R"("Check":{"TTL":"1h","Status":"passing"})");
  EXPECT_THAT(bodyOf("session/info/" + newSession(R"({"ServiceChecks":[{"ID":"service:web"}]})")),
              HasSubstr(R"("NodeChecks":["serfHealth"],"ServiceChecks":[{"ID":"service:web"}])"));
}

TEST_F(ConsulFields, AnotherNamespacePartitionOrPeerIsRefused) {
  for (const std::string query : {"ns=team", "partition=team", "peer=other"})
    EXPECT_EQ(put("kv/a?" + query, "1").status, 400) << query;
  EXPECT_EQ(request("PUT", "kv/a", "1", "X-Consul-Namespace: team\r\n").status, 400);
  EXPECT_EQ(get("kv/a?ns=default&partition=&peer=").status, 404);
}

TEST_F(ConsulFields, AStaleReadIsNoOlderThanItAllows) {
  cluster_.view.lastSync = cluster_.view.wallTime - std::chrono::seconds(5);
  cluster_.fail(facade::Failure{facade::FailureKind::NoLeader, "none was found"});
  EXPECT_EQ(get("kv/a?stale&max_stale=6s").status, 404);
  EXPECT_EQ(get("kv/a?stale&max_stale=4s").status, 500);
  const std::string read = R"([{"KV":{"Verb":"get-or-empty","Key":"a"}}])";
  EXPECT_EQ(put("txn?stale", read).status, 200);
  EXPECT_EQ(put("txn", read).status, 500);
}

TEST_F(ConsulFields, AReaderOfOneServiceWaitsBehindItsHash) {
  service(R"("Port":1)");
  const std::string hash = get("agent/service/web").header("X-Consul-ContentHash");
  RawClient watcher(server_.port());
  watcher.send(textOf("GET", "agent/service/web?wait=60s&hash=" + hash));
  EXPECT_EQ(fieldIn(bodyOf("agent/service/web?wait=1ms&hash=" + hash), "ContentHash"), hash);
  service(R"("Port":2)");
  EXPECT_THAT(watcher.receive().value().body, AllOf(HasSubstr(R"("Port":2)"), Not(HasSubstr(hash))));
}

}  // namespace
}  // namespace clusterkit::consul
