// Prepared queries by HTTP. What they select is tested by DNS.
#include <set>

#include "consul_fixture.hpp"

namespace clusterkit::consul {
namespace {

class ConsulQueries : public ConsulTest {
 protected:
  RawResponse post(const std::string& body) const { return request("POST", "query", body); }
  std::string create(const std::string& body) const {
    const RawResponse created = post(body);
    EXPECT_EQ(created.status, 200) << created.body;
    return fieldIn(created.body, "ID");
  }
  void addInstance(const std::string& node, const std::string& id) {
    ServiceRecord service;
    service.node = node;
    service.spec = {"web", id, "", 80, {}, {}};
    ASSERT_TRUE(cluster_.apply(RegisterService{service}).applied());
  }
  // The ids that come first in many answers.
  std::set<std::string> firstOf(const std::string& target) const {
    std::set<std::string> ids;
    for (int i = 0; i < 40; ++i) {
      const std::string body = bodyOf(target);
      ids.insert(fieldIn(body.substr(body.find(R"("Service":{)")), "ID"));
    }
    return ids;
  }
};

TEST_F(ConsulQueries, AreReadChangedAndDeletedByTheirId) {
  const std::string id =
      create(R"({"name":"q","service":{"service":"web","tags":["eu"]},"dns":{"ttl":"10s"}})");
  std::string read = bodyOf("query/" + id);
  EXPECT_EQ(bodyOf("query"), read);
  EXPECT_THAT(read, HasSubstr(R"("Tags":["eu"],"NodeMeta":null)"));
  read.replace(read.find("10s"), 3, "20s");
  const std::uint64_t index = indexOf(get("query"));
  EXPECT_EQ(put("query/" + id, read.substr(1, read.size() - 2)).status, 200)
      << "what was read can be written";
  EXPECT_THAT(bodyOf("query/Q/execute"), HasSubstr(R"("Nodes":[],"DNS":{"TTL":"20s"},"Datacenter":"dc1")"));
  EXPECT_GT(indexOf(get("query")), index);
  EXPECT_EQ(request("DELETE", "query/" + id).status, 200);
  EXPECT_THAT(request("DELETE", "query/" + id).body, StartsWith("Cannot modify non-existent prepared query"));
  for (const char* what : {"", "/execute", "/explain"}) EXPECT_EQ(get("query/" + id + what).status, 404);
}

TEST_F(ConsulQueries, GiveTheirInstancesInAnotherOrderEachTimeWithTheNearOnesFirst) {
  addInstance("node-1", "a");
  addInstance("node-2", "b");
  create(R"({"Name":"any/one","Service":{"Service":"web"}})");
  create(R"({"Name":"here","Service":{"Service":"web","Near":"_agent"}})");
  EXPECT_THAT(firstOf("query/any/one/execute"), testing::ElementsAre("a", "b"));
  EXPECT_THAT(firstOf("query/here/execute"), testing::ElementsAre("a"));
  EXPECT_THAT(firstOf("query/here/execute?near=node-2"), testing::ElementsAre("b"));
  EXPECT_THAT(bodyOf("query/here/execute?limit=0"), HasSubstr("node-2"));
  EXPECT_THAT(bodyOf("query/here/execute?limit=1"),
              testing::AllOf(HasSubstr("serfHealth"), Not(HasSubstr("node-2"))));
  for (const char* bad : {"limit=x", "connect=true", "near=_ip"})
    EXPECT_EQ(get(std::string("query/here/execute?") + bad).status, 400) << bad;
}

TEST_F(ConsulQueries, ThatAreTemplatesAreExplainedForAName) {
  const std::string id =
      create(R"json({"Name":"geo-","Template":{"Type":"name_prefix_match","Regexp":"^geo-(.*)-(.*)$"},
                                        "Service":{"Service":"${match(1)}","Tags":["${match(2)}"]}})json");
  EXPECT_THAT(bodyOf("query/geo-web-eu/explain"),
              testing::AllOf(HasSubstr(R"("Service":"web")"), HasSubstr(R"(["eu"])")));
  EXPECT_THAT(bodyOf("query/" + id), HasSubstr("${match(1)}"));
  EXPECT_EQ(get("query/" + id + "/execute").status, 500);
}

TEST_F(ConsulQueries, EndWithTheirSession) {
  const std::string session = newSession(),
                    body = R"({"Session":")" + session + R"(","Service":{"Service":"web"}})";
  const std::string id = create(body);
  EXPECT_EQ(get("query/" + id + "/execute").status, 200);
  put("session/destroy/" + session);
  EXPECT_EQ(bodyOf("query"), "[]");
  EXPECT_THAT(post(body).body, StartsWith("invalid session"));
}

TEST_F(ConsulQueries, AreRefusedForWhatWouldHaveNoEffect) {
  create(
      R"({"Name":"taken","Token":"","Service":{"Service":"web","Connect":false,"Failover":{"Targets":null}}})");
  const std::vector<std::pair<std::string, std::string>> refused = {
      {R"("Token":"secret","Service":{"Service":"web"})", "Token is not supported"},
      {R"("Service":{"Service":"web","Connect":true})", "Connect is not supported"},
      {R"("Service":{"Service":"web","only_passing":true})", "unknown field \"only_passing\""},
      {R"("Service":{"Service":"web","Failover":{"Targets":[{"Peer":"a"}]}})", "Targets is not supported"},
      {R"("Service":{"Service":"web","Near":"_ip"})", "_ip is not supported"},
      {R"("Service":{"Service":"web"},"DNS":{"TTL":"-1s"})", "Bad DNS TTL"},
      {R"("Service":{"Service":"web"},"Template":{"Regexp":"a"})", "need Template.Type"},
      {R"("Service":{"Service":"web"},"Template":{"Type":"x"})", "Bad Template.Type"},
      {R"("Service":{"Service":"${foo}"},"Template":{"Type":"name_prefix_match"})",
       "unknown placeholder 'foo'"},
      {R"("ID":"mine","Service":{"Service":"web"})", "ID must be empty"},
      {R"("Service":{})", "Must provide a Service name"}};
  for (const auto& [fields, words] : refused)
    EXPECT_THAT(post(R"({"Name":"q",)" + fields + "}").body, HasSubstr(words));
  EXPECT_THAT(post(R"({"Name":"TAKEN","Service":{"Service":"web"}})").body,
              HasSubstr("aliases an existing query"));
  EXPECT_THAT(post(R"({"Service":{"Service":"web"}})").body, HasSubstr("Must be bound to a session"));
  EXPECT_EQ(cluster_.state()->queries.size(), 1U);
}

}  // namespace
}  // namespace clusterkit::consul
