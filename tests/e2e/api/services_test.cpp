// Tests services on real nodes: processes die and restart, reports stop, and nodes fail with their services.
#include "e2e/support/hooked_cluster.hpp"
#include "support/answering_server.hpp"

namespace clusterkit::test {
namespace {

using testing::HasSubstr;

class Services : public HookedCluster {
 protected:
  TestNode& oneNode(const Settings& settings = {}) {
    TestNode& node = addHooked(settings);
    EXPECT_TRUE(eventually([&] { return node.ready(); }));
    return node;
  }
  static void add(const TestNode& node, const std::string& service, const std::string& body) {
    const HttpAnswer response = node.send({"PUT", "/v1/services/" + service, body});
    EXPECT_EQ(response.status, 200) << response.body;
  }
  // The ids of a service's instances.
  static std::vector<std::string> found(const TestNode& node, const std::string& service,
                                        bool passing = true) {
    std::vector<std::string> ids;
    const auto response = node.json("/v1/services/" + service + (passing ? "?passing=true" : ""));
    if (!response->isArray("instances")) return {"no response"};
    for (const auto& instance : *response->getArray("instances"))
      ids.push_back(text(instance.extract<Poco::JSON::Object::Ptr>(), "id"));
    return ids;
  }
  static bool finds(const TestNode& node, const std::string& service, const std::vector<std::string>& ids) {
    return eventually([&] { return found(node, service) == ids; });
  }
  static std::string everyMoment(const std::string& target) {
    return R"({"port":80,"checks":[{)" + target + R"(,"interval":"50ms","timeout":"10s"}]})";
  }
};

TEST_F(Services, AProcessThatDiesIsFoundNoMoreUntilItIsBack) {
  TestNode& node = oneNode();
  AnsweringServer web([](const std::string&) { return httpOk("fine"); });
  add(node, "web/http", everyMoment(R"("http":"http://)" + web.address() + R"(/health")"));
  add(node, "web/tcp", everyMoment(R"("tcp":")" + web.address() + '"'));
  ASSERT_TRUE(finds(node, "web", {"http", "tcp"}));
  web.stop();
  ASSERT_TRUE(finds(node, "web", {}));
  EXPECT_THAT(node.get("/v1/services/web").body, HasSubstr("Connection refused"));
  web.start();
  ASSERT_TRUE(finds(node, "web", {"http", "tcp"}));
  ASSERT_TRUE(eventually([&] { return hook(1).told("service_change").size() >= 8; }));
  std::vector<std::string> changes;
  for (const Told& event : hook(1).told("service_change"))
    if (text(event.json, "service_id") == "tcp") changes.push_back(text(event.json, "change"));
  EXPECT_THAT(changes, testing::ElementsAre("registered", "passing", "failing", "passing"));
}

TEST_F(Services, AServiceThatStopsToReportFailsAndIsRemoved) {
  TestNode& node = oneNode();
  add(node, "job/b", R"({"checks":[{"ttl":"1h"}]})");
  EXPECT_EQ(node.send({"POST", "/v1/services/job/b/pass"}).status, 200);
  // A new instance is critical, so a busy machine may remove it before its first report.
  ASSERT_TRUE(eventually([&] {
    add(node, "job/a", R"({"checks":[{"ttl":"300ms","deregister_after":"300ms"}]})");
    return node.send({"POST", "/v1/services/job/a/pass"}).status == 200;
  }));
  ASSERT_TRUE(finds(node, "job", {"b"}));
  EXPECT_TRUE(eventually([&] { return found(node, "job", false) == std::vector<std::string>{"b"}; }));
}

TEST_F(Services, StayInMaintenanceDespiteDeregisterAfter) {
  TestNode& node = oneNode();
  const std::string checks = R"({"checks":[{"ttl":"1h","status":"passing","deregister_after":"100ms"}]})";
  for (const std::string id : {"a", "b"}) add(node, "job/" + id, checks);
  ASSERT_EQ(node.send({"PUT", "/v1/services/job/a/maintenance"}).status, 200);
  for (const std::string id : {"a", "b"})
    ASSERT_EQ(node.send({"POST", "/v1/services/job/" + id + "/fail"}).status, 200);
  // The instance b has failed later, so its removal shows that the time is over.
  EXPECT_TRUE(eventually([&] { return found(node, "job", false) == std::vector<std::string>{"a"}; }));
  ASSERT_EQ(node.send({"DELETE", "/v1/services/job/a/maintenance"}).status, 200);
  EXPECT_TRUE(eventually([&] { return found(node, "job", false).empty(); }));
}

TEST_F(Services, OfTheConfigurationAreCheckedToo) {
  AnsweringServer web([](const std::string&) { return httpOk("fine"); });
  TestNode& node = oneNode({{"service.web.address", web.address()},
                            {"service.web.check", "tcp"},
                            {"service.web.interval", "100ms"},
                            {"service.mail.address", web.address()}});
  ASSERT_TRUE(finds(node, "mail", {"mail"}));
  ASSERT_TRUE(finds(node, "web", {"web"}));
  web.stop();
  ASSERT_TRUE(finds(node, "web", {}));
  EXPECT_EQ(found(node, "mail"), std::vector<std::string>{"mail"}) << "nobody looks at it";
  node.set("service.web.check", "none");
  node.writeConfig();
  EXPECT_EQ(node.send({"POST", "/v1/node/reload"}).status, 200);
  EXPECT_TRUE(finds(node, "web", {"web"}));
}

TEST_F(Services, GoWithTheirNodeAndComeBackWithIt) {
  startThreeHooked();
  TestNode& first = cluster_.node(1);
  TestNode& second = cluster_.node(2);
  add(second, "web/a", "{}");
  add(first, "web/b?node=node-2", R"({"checks":[{"ttl":"1h","status":"passing"}]})");
  EXPECT_EQ(first.send({"PUT", "/v1/services/web/x?node=node-2", everyMoment(R"("http":"no URL")")}).status,
            400);
  add(first, "web/c", "{}");
  ASSERT_TRUE(finds(first, "web", {"c", "a", "b"}));
  ASSERT_TRUE(eventually([&] { return !readFile(second.dataDir() / "check-reports").empty(); }));
  second.kill9();
  ASSERT_TRUE(finds(first, "web", {"c"}));
  second.start();
  ASSERT_TRUE(finds(first, "web", {"c", "a", "b"}));
  ASSERT_TRUE(finds(second, "web", {"c", "a", "b"}));
}

TEST_F(Services, ServesAClusterWideInstanceAtAnyNodeAndAfterItsNodeDies) {
  startThreeHooked();
  const auto report = [this](std::size_t node, const std::string& verb) {
    return cluster_.node(node).send({"POST", "/v1/services/web/a/" + verb}).status;
  };
  for (const std::size_t node : {3U, 2U, 1U}) {
    add(cluster_.node(node), "web/a", R"({"address":"pod","cluster_wide":true,"checks":[{"ttl":"1h"}]})");
    EXPECT_EQ(report(node, "fail"), 200);
    EXPECT_THAT(found(cluster_.node(node), "web"), testing::IsEmpty());
    EXPECT_EQ(report(node, "pass"), 200);
    EXPECT_THAT(found(cluster_.node(node), "web"), testing::ElementsAre("a"));
  }
  cluster_.node(3).kill9();
  ASSERT_TRUE(eventually([&] { return report(1, "pass") == 200; }));
  EXPECT_THAT(found(cluster_.node(1), "web"), testing::ElementsAre("a"));
  EXPECT_EQ(cluster_.node(2).send({"DELETE", "/v1/services/web/a"}).status, 200);
  EXPECT_THAT(found(cluster_.node(2), "web", false), testing::IsEmpty());
}

}  // namespace
}  // namespace clusterkit::test
