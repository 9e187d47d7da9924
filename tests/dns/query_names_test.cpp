// Prepared queries by DNS.
#include "zone_fixture.hpp"

namespace clusterkit::dns {
namespace {

class QueryNames : public ZoneTest {
 protected:
  void SetUp() override {
    ZoneTest::SetUp();
    add("node-1", {"Web", "a", "10.0.0.7", 80, {"EU"}, {{"v", "1"}}});
    add("node-2", {"web", "b", "10.0.0.8", 80, {"us"}, {}}, CheckStatus::Warning);
    add("node-2", {"web", "c", "10.0.0.9", 80, {}, {}}, CheckStatus::Critical);
  }
  void set(const PreparedQuery& query) { ASSERT_TRUE(run(SetQuery{query}).applied()); }
  // The last numbers of the addresses.
  std::string hostsOf(const std::string& name) {
    std::string hosts;
    for (const Record& record : ask(name + ".query.consul").answers)
      hosts += std::to_string(record.address.at(3));
    return hosts;
  }
  std::string hostsFor(PreparedQuery query) {
    query.service = "WEB";
    set(query);
    return hostsOf(query.id);
  }
};

TEST_F(QueryNames, LeadToTheInstancesWithTheTtlOfTheQuery) {
  const LogIndex before = Zone::changedAt(state());
  set({.id = "1", .name = "Shop.eu", .service = "web", .dnsTtl = "1m0.7s"});
  EXPECT_GT(Zone::changedAt(state()), before);
  EXPECT_EQ(hostsOf("shop.EU"), "78");
  EXPECT_EQ(ask("1.query.dc1.consul").answers.at(0).ttl, 60U);
  EXPECT_EQ(ask("_1._tcp.query.consul", Type::Srv).answers.at(1).ttl, 60U);
  EXPECT_EQ(ask("shop.query.consul").code, Code::NxDomain);
  for (const char* above : {"query.consul", "_tcp.query.consul"}) EXPECT_EQ(ask(above).code, Code::NoError);
}

TEST_F(QueryNames, SelectByTagsMetaAndChecks) {
  EXPECT_EQ(hostsFor({.id = "q", .tags = {"eu"}}), "7");
  EXPECT_EQ(hostsFor({.id = "q", .tags = {"!Eu"}}), "8");
  EXPECT_EQ(hostsFor({.id = "q", .nodeMeta = {{"zone", "rack-7"}, {"consul-network-segment", ""}}}), "7");
  EXPECT_EQ(hostsFor({.id = "q", .serviceMeta = {{"v", "2"}}}), "");
  EXPECT_EQ(hostsFor({.id = "q", .onlyPassing = true}), "7");
  EXPECT_EQ(hostsFor({.id = "q", .ignoredChecks = {"check-c"}, .onlyPassing = true}), "79");
  run(status(2, NodeStatus::Down));
  EXPECT_EQ(hostsFor({.id = "q", .ignoredChecks = {"check-c"}}), "7");
  EXPECT_EQ(hostsFor({.id = "q", .ignoredChecks = {"serfHealth"}}), "78");
}

TEST_F(QueryNames, PutTheNearNodeFirst) {
  EXPECT_EQ(hostsFor({.id = "q", .near = "Node-2"}), "87");
  EXPECT_EQ(hostsFor({.id = "q", .near = "_agent"}), "78");
  const std::vector<Record> records = ask("q.query.consul").answers;
  EXPECT_LT(records.at(0).standing.rank, records.at(1).standing.rank);
}

TEST_F(QueryNames, TakeTheExactNameThenTheLongestTemplate) {
  set({.id = "1", .isTemplate = true, .service = "${name.full}"});
  set({.id = "2", .name = "web-", .isTemplate = true, .service = "web", .tags = {"${name.suffix}"}});
  set({.id = "3", .name = "web-u", .service = "web", .tags = {"eu"}});
  EXPECT_EQ(hostsOf("WEB"), "78");
  EXPECT_EQ(hostsOf("web-us"), "8");
  EXPECT_EQ(hostsOf("web-u"), "7");
  EXPECT_EQ(ask("2.query.consul").code, Code::NxDomain) << "a template has no response for its id";
}

TEST_F(QueryNames, FailForATemplateThatThisNodeCannotRead) {
  set({.id = "1", .isTemplate = true, .regexp = "(", .service = "web"});
  EXPECT_EQ(ask("web.query.consul").code, Code::ServFail);
}

}  // namespace
}  // namespace clusterkit::dns
