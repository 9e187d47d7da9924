#include "consul_fixture.hpp"

namespace clusterkit::consul {
namespace {

using ConsulCatalog = ConsulTest;

TEST_F(ConsulCatalog, PrometheusFindsServicesAndWaitsForNewOnes) {
  const RawResponse before = get("catalog/services?stale=&wait=120000ms");
  EXPECT_EQ(before.body, R"({"consul":[]})");
  RawClient watcher(server_.port());
  watcher.send(
      textOf("GET", "catalog/services?stale=&wait=120000ms&index=" + before.header("X-Consul-Index")));
  put("agent/service/register", R"({"Name":"web","ID":"web-1","Port":80,"Tags":["v2","eu"]})");
  const auto after = watcher.receive();
  ASSERT_TRUE(after);
  EXPECT_EQ(after->body, R"({"consul":[],"web":["eu","v2"]})");
  EXPECT_THAT(bodyOf("health/service/web?stale="), StartsWith(R"([{"Node":{"ID":")"));
  EXPECT_THAT(bodyOf("health/service/web"), HasSubstr(R"("CheckID":"serfHealth")"));
  EXPECT_THAT(bodyOf("health/service/consul"), HasSubstr(R"("Service":"consul")"));
}

TEST_F(ConsulCatalog, AWatchOfOneServiceSleepsWhileOthersChange) {
  put("agent/service/register", R"({"Name":"web"})");
  const std::string index = get("health/service/web").header("X-Consul-Index");
  put("agent/service/register", R"({"Name":"db"})");
  EXPECT_EQ(get("health/service/web?wait=1ms&index=" + index).header("X-Consul-Index"), index);
}

TEST_F(ConsulCatalog, InstancesAreFilteredByTagsHealthAndNode) {
  put("agent/service/register", R"({"Name":"web","ID":"a","Tags":["eu","v2"]})");
  put("agent/service/register", R"({"Name":"web","ID":"b","Tags":["eu"],"Check":{"TTL":"10s"}})");
  const auto ids = [this](const std::string& query) {
    const std::string list = bodyOf("catalog/service/web" + query);
    return std::string(list.find("\"ServiceID\":\"a\"") == std::string::npos ? "" : "a") +
           (list.find("\"ServiceID\":\"b\"") == std::string::npos ? "" : "b");
  };
  EXPECT_EQ(ids(""), "ab");
  EXPECT_EQ(ids("?tag=eu&tag=v2"), "a");
  EXPECT_EQ(ids("?passing"), "a");
  EXPECT_EQ(ids("?passing=false"), "ab");
  EXPECT_EQ(bodyOf("health/checks/web?node-meta=zone:nowhere"), "[]");
  EXPECT_EQ(ids("?node-meta=zone:nowhere"), "");
  EXPECT_EQ(ids("?filter=ServiceID%3D%3Db"), "b");
  EXPECT_EQ(bodyOf("catalog/service/none"), "[]");
}

TEST_F(ConsulCatalog, NodesWithoutADaemonAreKeptByWhoRegistersThem) {
  EXPECT_EQ(put("catalog/register",
                R"({"Node":"n9","Address":"10.1.10.9","NodeMeta":{"rack":"7"},)"
                R"("Service":{"Service":"s1","ID":"s1-9","Port":123},)"
                R"("Check":{"Name":"up","CheckID":"up","Status":"passing","ServiceID":"s1-9"}})")
                .body,
            "true");
  EXPECT_THAT(bodyOf("catalog/nodes"), HasSubstr(R"("Node":"n9","Address":"10.1.10.9")"));
  EXPECT_THAT(bodyOf("catalog/node/n9"), HasSubstr(R"("Services":{"s1-9":)"));
  EXPECT_NE(bodyOf("health/service/s1?passing"), "[]");
  put("catalog/register",
      R"({"Node":"n9","Address":"10.1.10.9","Service":{"Service":"s1","ID":"s1-9","Port":123},)"
      R"("Check":{"Name":"up","CheckID":"up","Status":"critical","ServiceID":"s1-9"}})");
  EXPECT_EQ(bodyOf("health/service/s1?passing"), "[]");
  EXPECT_EQ(put("catalog/deregister", R"({"Node":"n9"})").body, "true");
  EXPECT_EQ(bodyOf("catalog/service/s1"), "[]");
  EXPECT_EQ(bodyOf("catalog/node/n9"), "null");
  EXPECT_EQ(put("catalog/deregister", R"({"Node":"node-1"})").status, 500) << "a member";
}

TEST_F(ConsulCatalog, ANodeAndItsServiceCannotHaveTheSameCheck) {
  EXPECT_EQ(put("catalog/register", R"({"Node":"n9","Address":"10.1.10.9","Service":{"Service":"web"},)"
                                    R"("Checks":[{"CheckID":"ping"},{"CheckID":"ping","ServiceID":"web"}]})")
                .status,
            500);
  EXPECT_EQ(bodyOf("catalog/node/n9"), "null");
}

TEST_F(ConsulCatalog, ChecksThatAnAgentWouldRunAreRefusedInsideAService) {
  const RawResponse response =
      put("catalog/register",
          R"({"Node":"node-1","Service":{"Service":"web","Check":{"HTTP":"no url","Interval":"1s"}}})");
  EXPECT_EQ(response.status, 400);
  EXPECT_THAT(response.body, HasSubstr("/v1/agent/service/register"));
  EXPECT_EQ(bodyOf("catalog/service/web"), "[]");
}

TEST_F(ConsulCatalog, ReadersHearOfANewAddressOfANode) {
  const std::string service = R"("Service":{"Service":"s1"}})";
  put("catalog/register", R"({"Node":"n9","Address":"10.1.10.9",)" + service);
  const std::uint64_t before = indexOf(get("health/service/s1"));
  put("catalog/register", R"({"Node":"n9","Address":"10.1.10.10",)" + service);
  EXPECT_GT(indexOf(get("health/service/s1")), before);
}

TEST_F(ConsulCatalog, ListsOfServicesCanBeThoseOfSomeNodes) {
  put("catalog/register",
      R"({"Node":"n9","Address":"10.1.10.9","NodeMeta":{"rack":"7"},"Service":{"Service":"s1"}})");
  put("agent/service/register", R"({"Name":"web"})");
  EXPECT_EQ(bodyOf("catalog/services?node-meta=rack:7"), R"({"s1":[]})");
  EXPECT_THAT(bodyOf("catalog/nodes?node-meta=rack:7"), Not(HasSubstr("node-1")));
}

TEST_F(ConsulCatalog, ChecksAreListedByNodeAndByStatus) {
  put("agent/service/register", R"({"Name":"web","Check":{"TTL":"10s"}})");
  EXPECT_THAT(bodyOf("health/node/node-1"), HasSubstr("service:web"));
  EXPECT_THAT(bodyOf("health/state/critical"), HasSubstr("service:web"));
  EXPECT_THAT(bodyOf("health/state/passing"), Not(HasSubstr("service:web")));
  EXPECT_THAT(bodyOf("health/state/any"), HasSubstr("serfHealth"));
  EXPECT_EQ(bodyOf("catalog/datacenters"), R"(["dc1"])");
}

TEST_F(ConsulCatalog, AMonitorReportsChecksWithoutDescribingTheService) {
  put("catalog/register", R"({"Node":"n9","Address":"10.1.10.9","Service":{"Service":"db","Port":5432}})");
  const auto report = [this](const std::string& fields) {
    return put("catalog/register",
               R"({"Node":"n9","SkipNodeUpdate":true,"Check":{"ServiceID":"db",)" + fields + "}}")
        .body;
  };
  EXPECT_EQ(report(R"("Name":"disk","Status":"critical","Output":")" + std::string(5000, 'x') + '"'), "true");
  EXPECT_EQ(report(R"("Name":"ping","Status":"passing")"), "true");
  EXPECT_EQ(fieldIn(bodyOf("health/state/critical"), "Output").size(), 4096u);
  report(R"("Name":"disk","Status":"passing")");
  EXPECT_THAT(bodyOf("health/service/db?passing"), testing::AllOf(HasSubstr("10.1.10.9"), HasSubstr("5432")));
}

TEST_F(ConsulCatalog, AServiceIsRegisteredBeforeItsNodeWithSkipNodeUpdate) {
  EXPECT_EQ(put("catalog/register", R"({"Node":"n9","Service":{"Service":"db"}})").status, 400);
  EXPECT_EQ(put("catalog/register", R"({"Node":"n9","SkipNodeUpdate":true,"Service":{"Service":"db"}})").body,
            "true");
  EXPECT_THAT(bodyOf("catalog/service/db"), HasSubstr(R"("Node":"n9","Address":"","TaggedAddresses":{})"));
  put("catalog/register", R"({"Node":"n9","Address":"10.1.10.9"})");
  EXPECT_THAT(bodyOf("catalog/service/db"), HasSubstr(R"("Node":"n9","Address":"10.1.10.9")"));
}

TEST_F(ConsulCatalog, SkipNodeUpdateKeepsANodeThatWasRegisteredMeanwhile) {
  ServiceRecord node;
  node.node = "n9";
  node.external = true;
  ServiceRecord service = node;
  service.spec.service = service.spec.id = "db";
  put("catalog/register", R"({"Node":"n9","Address":"10.1.10.9"})");
  cluster_.apply(RegisterService{service, std::nullopt, node});
  cluster_.apply(RegisterService{node});
  EXPECT_THAT(bodyOf("catalog/service/db"), HasSubstr(R"("Node":"n9","Address":"10.1.10.9")"));
}

TEST_F(ConsulCatalog, ReadersOfAServiceHearOfEveryCheckOfItsNode) {
  put("agent/service/register", R"({"Name":"web"})");
  const std::uint64_t before = indexOf(get("health/service/web"));
  put("agent/check/register", R"({"Name":"disk","TTL":"10s","Status":"passing"})");
  EXPECT_GT(indexOf(get("health/service/web")), before);
}

TEST_F(ConsulCatalog, TheNearNodeComesFirst) {
  cluster_.view.id = "node-2";
  EXPECT_EQ(fieldIn(bodyOf("catalog/service/consul?near=_agent"), "Node"), "node-2");
  EXPECT_EQ(fieldIn(bodyOf("catalog/nodes?near=node-3"), "Node"), "node-3");
}

}  // namespace
}  // namespace clusterkit::consul
