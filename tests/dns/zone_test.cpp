#include "dns/zone.hpp"

#include "zone_fixture.hpp"

namespace clusterkit::dns {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

TEST_F(ZoneTest, AServiceHasAddressesAndPorts) {
  add("node-1", {"web", "web-1", "10.0.0.7", 8080, {"eu"}, {}});
  add("node-2", {"web", "web-2", "", 8081, {}, {}});
  EXPECT_THAT(answers("web.service.consul"),
              ElementsAre("web.service.consul A 10.0.0.7", "web.service.consul A 10.0.0.2"));
  const Answer srv = ask("web.service.dc1.consul", Type::Srv);
  ASSERT_EQ(srv.answers.size(), 2U);
  EXPECT_EQ(textOf(srv.answers[0]), "web.service.dc1.consul SRV 1 1 8080 0a000007.addr.dc1.consul");
  EXPECT_EQ(textOf(srv.answers[1]), "web.service.dc1.consul SRV 1 1 8081 node-2.node.dc1.consul");
  EXPECT_THAT(srv.answers[0].glue, ElementsAre(std::string{10, 0, 0, 7}));
  EXPECT_THAT(srv.answers[1].glue, ElementsAre(std::string{10, 0, 0, 2}));
}

TEST_F(ZoneTest, NamesMatchInAnyCaseAndComeBackAsTheyCame) {
  add("node-1", {"Web", "web-1", "10.0.0.7", 8080, {}, {}});
  const Answer srv = ask("wEB.Service.CONSUL", Type::Srv);
  EXPECT_EQ(textOf(srv.answers.at(0)), "wEB.Service.CONSUL SRV 1 1 8080 0a000007.addr.dc1.CONSUL");
}

TEST_F(ZoneTest, TagsChooseInstances) {
  add("node-1", {"web", "a", "10.0.0.7", 80, {"eu", "v1.2"}, {}});
  add("node-1", {"web", "b", "10.0.0.8", 80, {}, {}});
  EXPECT_THAT(answers("eu.web.service.consul"), ElementsAre("eu.web.service.consul A 10.0.0.7"));
  EXPECT_EQ(answers("v1.2.web.service.consul").size(), 1U);
  EXPECT_EQ(answers("_web._tcp.service.consul", Type::Srv).size(), 2U);
  EXPECT_EQ(answers("_web._tcp.consul", Type::Srv).size(), 2U);
  EXPECT_EQ(answers("_web._eu.service.consul", Type::Srv).size(), 1U);
  EXPECT_EQ(ask("us.web.service.consul").code, Code::NxDomain);
}

TEST_F(ZoneTest, WhoeverIsCriticalIsLeftOutAndAWarningLowersTheWeight) {
  add("node-1", {"web", "a", "10.0.0.7", 80, {}, {}}, CheckStatus::Critical);
  EXPECT_EQ(ask("web.service.consul").code, Code::NxDomain);
  add("node-2", {"web", "b", "10.0.0.8", 80, {}, {}}, CheckStatus::Warning);
  EXPECT_EQ(answers("web.service.consul").size(), 1U);
  run(status(2, NodeStatus::Down));
  EXPECT_EQ(ask("web.service.consul").code, Code::NxDomain) << "its node is down";
}

TEST_F(ZoneTest, ANameWithoutThisTypeIsNoWrongName) {
  add("node-1", {"web", "a", "10.0.0.7", 80, {}, {}});
  const Answer answer = ask("web.service.consul", Type::Aaaa);
  EXPECT_EQ(answer.code, Code::NoError);
  EXPECT_THAT(answer.answers, IsEmpty());
  EXPECT_EQ(answer.authority.at(0).type, Type::Soa);
  EXPECT_EQ(ask("web.service.consul", Type::Txt).code, Code::NoError);
}

TEST_F(ZoneTest, AServiceMayHaveAHostName) {
  add("node-1", {"db", "db", "db.example.com", 5432, {}, {}});
  EXPECT_THAT(answers("db.service.consul"), ElementsAre("db.service.consul CNAME db.example.com"));
  EXPECT_THAT(answers("db.service.consul", Type::Srv),
              ElementsAre("db.service.consul SRV 1 1 5432 db.example.com"));
}

TEST_F(ZoneTest, NodesHaveNamesAddressesAndTheirZone) {
  EXPECT_THAT(answers("Node-1.node.consul"), ElementsAre("Node-1.node.consul A 10.0.0.1"));
  EXPECT_THAT(answers("node-1.node.dc1.consul", Type::Txt),
              ElementsAre("node-1.node.dc1.consul TXT zone=rack-7"));
  EXPECT_THAT(answers("2.0.0.10.in-addr.arpa", Type::Ptr),
              ElementsAre("2.0.0.10.in-addr.arpa PTR node-2.node.dc1.consul"));
  EXPECT_THAT(answers("0a000007.addr.dc1.consul"), ElementsAre("0a000007.addr.dc1.consul A 10.0.0.7"));
  EXPECT_EQ(ask("0a00007.addr.consul").code, Code::NxDomain);
}

TEST_F(ZoneTest, OwnsNoReverseNamesButThoseOfItsNodes) {
  for (const char* name : {"9.0.0.10.in-addr.arpa", "0.0.10.in-addr.arpa", "ip6.arpa"})
    EXPECT_EQ(ask(name, Type::Ptr).code, Code::Refused) << name;
  const Answer other = ask("2.0.0.10.in-addr.arpa", Type::Txt);
  EXPECT_EQ(other.code, Code::NoError);
  EXPECT_EQ(textOf(other.authority.at(0)), "2.0.0.10.in-addr.arpa SOA");
}

TEST_F(ZoneTest, OwnersOfAPartitionAndOfAKeyHaveNames) {
  add("node-1", {"kv", "kv", "", 7001, {}, {}});
  add("node-2", {"kv", "kv", "", 7002, {}, {}});
  EXPECT_THAT(answers("kv.primary.p3.partition.consul", Type::Srv),
              ElementsAre("kv.primary.p3.partition.consul SRV 1 1 7002 node-2.node.dc1.consul"));
  EXPECT_THAT(answers("kv.replica.p3.partition.consul"),
              ElementsAre("kv.replica.p3.partition.consul A 10.0.0.1"));
  EXPECT_THAT(answers("kv.p3.partition.consul", Type::Srv),
              ElementsAre("kv.p3.partition.consul SRV 1 1 7002 node-2.node.dc1.consul",
                          "kv.p3.partition.consul SRV 2 1 7001 node-1.node.dc1.consul"));
  EXPECT_THAT(answers("primary.p3.partition.consul"), ElementsAre("primary.p3.partition.consul A 10.0.0.2"));
  // 0000000b is 11, and 11 % 4 is 3.
  EXPECT_THAT(answers("kv.primary.0000000B.key.consul"),
              ElementsAre("kv.primary.0000000B.key.consul A 10.0.0.2"));
  EXPECT_EQ(ask("kv.primary.p4.partition.consul").code, Code::NxDomain);
  EXPECT_EQ(ask("x.kv.primary.p3.partition.consul").code, Code::NxDomain);
}

TEST_F(ZoneTest, AServiceWithDotsInItsNameIsFoundAtTheOwners) {
  add("node-2", {"shop.api", "shop", "", 7002, {}, {}});
  EXPECT_THAT(answers("shop.api.primary.p3.partition.consul"),
              ElementsAre("shop.api.primary.p3.partition.consul A 10.0.0.2"));
}

TEST_F(ZoneTest, CountsAsChangedByWhatChangesAnAnswerAndNotByValues) {
  LogIndex last = Zone::changedAt(state());
  const auto changed = [&] {
    return std::exchange(last, Zone::changedAt(state())) != Zone::changedAt(state());
  };
  add("node-2", {"web", "web", "", 80, {}, {}});
  EXPECT_TRUE(changed());
  run(SetCheckStatuses{"node-2", {{"check-web", CheckStatus::Critical, ""}}});
  EXPECT_TRUE(changed());
  run(DeregisterService{"node-2", "web"});
  EXPECT_TRUE(changed());
  assign({{PartitionId(3), owners({1})}});
  EXPECT_TRUE(changed());
  run(status(2, NodeStatus::Down));
  EXPECT_TRUE(changed());
  ASSERT_TRUE(run(ChangeConsulValues{{{ConsulChange::Kind::Set, "a"}}}).applied());
  EXPECT_FALSE(changed());
}

TEST_F(ZoneTest, ANodeInMaintenanceIsNoInstanceOfTheClusterItself) {
  ServiceRecord node;
  node.node = "node-2";
  node.checks.emplace_back().spec.id = maintenanceCheckId("");
  ASSERT_TRUE(run(RegisterService{node}).applied());
  EXPECT_THAT(answers("consul.service.consul"), ElementsAre("consul.service.consul A 10.0.0.1"));
}

TEST_F(ZoneTest, TheDomainItselfSaysWhoServesIt) {
  EXPECT_THAT(answers("consul", Type::Ns), ElementsAre("consul NS ns.consul"));
  EXPECT_THAT(answers("consul", Type::Soa), ElementsAre("consul SOA"));
  EXPECT_THAT(answers("ns.consul"), ElementsAre("ns.consul A 10.0.0.1"));
  EXPECT_EQ(ask("example.com").code, Code::Refused);
  EXPECT_EQ(ask("x.query.consul").code, Code::NxDomain);
}

TEST_F(ZoneTest, AResolverThatAsksLabelByLabelIsNotTurnedAway) {
  for (const char* name : {"dc1.consul", "service.dc1.consul", "_tcp.service.consul", "partition.consul"}) {
    EXPECT_EQ(ask(name).code, Code::NoError) << name;
    EXPECT_THAT(answers(name), IsEmpty());
  }
}

TEST_F(ZoneTest, ANameWithAnAddressIsNoAlias) {
  add("node-1", {"db", "a", "db.example.com", 5432, {}, {}});
  add("node-1", {"db", "b", "10.0.0.7", 5432, {}, {}});
  EXPECT_THAT(answers("db.service.consul", Type::Aaaa), IsEmpty());
}

TEST_F(ZoneTest, AServiceMayHaveDotsInItsName) {
  add("node-1", {"shop.api", "a", "10.0.0.7", 80, {"eu"}, {}});
  EXPECT_EQ(answers("eu.shop.api.service.consul").size(), 1U);
  EXPECT_THAT(answers("shop.api.service.consul"), ElementsAre("shop.api.service.consul A 10.0.0.7"));
}

TEST_F(ZoneTest, AServiceHasTheIpv6AddressOfItsNode) {
  NodeSpec three = nodeSpec(3);
  three.version = node(1).spec.version;
  three.httpAddress = "[fd00::3]:8080";
  ASSERT_TRUE(run(AddNode{three, {}}).applied());
  add("node-3", {"web", "web", "", 80, {}, {}});
  EXPECT_THAT(answers("web.service.consul", Type::Aaaa), ElementsAre("web.service.consul AAAA"));
}

TEST_F(ZoneTest, MakesNoMoreRecordsThanAreOfUse) {
  for (const char* id : {"a", "b", "c"}) add("node-1", {"web", id, "", 80, {}, {}});
  add("node-2", {"web", "d", "", 80, {}, {}});
  for (const Type type : {Type::A, Type::Srv})
    EXPECT_EQ(zone_.answer(state(), {labelsOf("web.service.consul"), type, 2}).answers.size(), 2U);
}

}  // namespace
}  // namespace clusterkit::dns
