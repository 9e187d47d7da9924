// Instances whose addresses are host names, URLs, or several; and the standings that order an answer.
#include "zone_fixture.hpp"

namespace clusterkit::dns {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

class HostNames : public ZoneTest {
 protected:
  void useRecursors() {
    outside_ = [this](const std::string& host) {
      asked_.push_back(host);
      return hosts_.contains(host) ? &hosts_[host] : nullptr;
    };
  }

  std::map<std::string, HostAddresses> hosts_ = {{"a.example", {{{9, 0, 0, 1}, {9, 0, 0, 2}}, 7}},
                                                 {"b.example", {{{9, 0, 0, 3}}, 300}}};
  std::vector<std::string> asked_;
};

TEST_F(HostNames, FollowsAnAliasInTheZoneToItsAddresses) {
  addAt("alias", "node-2.node.consul.");
  addAt("chain", "alias.service.dc1.consul");
  EXPECT_THAT(
      answers("chain.service.consul"),
      ElementsAre("chain.service.consul CNAME alias.service.dc1.consul",
                  "alias.service.dc1.consul CNAME node-2.node.consul", "node-2.node.consul A 10.0.0.2"));
  EXPECT_THAT(answers("alias.service.consul", Type::Cname),
              ElementsAre("alias.service.consul CNAME node-2.node.consul"));
  EXPECT_EQ(ask("alias.service.consul", Type::Aaaa).authority.size(), 1U)
      << "the chain ends without this type";
  EXPECT_THAT(ask("chain.service.consul", Type::Srv).answers.at(0).glue,
              ElementsAre(std::string{10, 0, 0, 2}));
}

TEST_F(HostNames, ReturnsTheCodeOfTheLastNameWhenAnAliasDangles) {
  addAt("dangling", "gone.service.consul");
  addAt("apex", "consul");
  EXPECT_EQ(ask("dangling.service.consul").code, Code::NxDomain);
  EXPECT_EQ(answers("dangling.service.consul").size(), 1U);
  EXPECT_EQ(ask("apex.service.consul").code, Code::NoError);
}

TEST_F(HostNames, ReturnsTheNodesAddressWhenAliasesFormALoop) {
  addAt("self", "SELF.service.consul");
  EXPECT_THAT(answers("self.service.consul"), ElementsAre("self.service.consul A 10.0.0.1"));
  EXPECT_THAT(answers("self.service.consul", Type::Srv),
              ElementsAre("self.service.consul SRV 1 1 80 node-1.node.dc1.consul"));
  addAt("ping", "pong.service.consul");
  addAt("pong", "ping.service.consul");
  EXPECT_EQ(answers("ping.service.consul").back(), "pong.service.consul A 10.0.0.1");
}

TEST_F(HostNames, FollowsAtMostEightAliases) {
  for (int i = 0; i < 20; ++i)
    addAt("s" + std::to_string(i), "s" + std::to_string(i + 1) + ".service.consul");
  EXPECT_EQ(answers("s0.service.consul").size(), 8U);
}

TEST_F(HostNames, ResolvesAHostOutsideTheZoneThroughARecursor) {
  useRecursors();
  addAt("db", "A.example");
  EXPECT_THAT(answers("db.service.consul"),
              ElementsAre("db.service.consul CNAME A.example", "A.example A 9.0.0.1", "A.example A 9.0.0.2"));
  EXPECT_THAT(answers("db.service.consul", Type::Aaaa), ElementsAre("db.service.consul CNAME A.example"));
  EXPECT_EQ(ask("db.service.consul", Type::Srv).answers.at(0).glue.size(), 2U);
  Zone keeping({{"consul"}, "dc1", "node-1", 60});
  const Answer kept = keeping.answer(state(), {labelsOf("db.service.consul"), Type::A, SIZE_MAX, outside_});
  EXPECT_EQ(kept.answers.at(0).ttl, 60U);
  EXPECT_EQ(kept.answers.at(1).ttl, 7U);
}

TEST_F(HostNames, DoesNotLookUpAnUnregisteredHost) {
  useRecursors();
  addAt("local", "localhost");
  EXPECT_EQ(ask("a.example").code, Code::Refused);
  EXPECT_EQ(answers("local.service.consul").back(), "localhost A 127.0.0.1");
  EXPECT_THAT(asked_, IsEmpty());
}

TEST_F(HostNames, ReturnsAliasesOrAllAddressesForSeveralInstances) {
  addAt("db-1", "a.example");
  addAt("db-2", "b.example");
  EXPECT_THAT(answers("db.service.consul"),
              ElementsAre("db.service.consul CNAME a.example", "db.service.consul CNAME b.example"));
  addAt("db-3", "node-2.node.consul");
  addAt("db-4", "10.0.0.7");
  EXPECT_THAT(answers("db.service.consul"),
              ElementsAre("db.service.consul A 10.0.0.2", "db.service.consul A 10.0.0.7"));
  useRecursors();
  const std::vector<Record> all = ask("db.service.consul").answers;
  ASSERT_EQ(all.size(), 5U);
  EXPECT_EQ(all[0].standing.weight + all[1].standing.weight, all[2].standing.weight)
      << "a.example is one instance";
}

TEST_F(HostNames, ExtractsTheHostFromAUrlOrAnAddressWithAPort) {
  addAt("web-1", "http://ann:secret@10.0.0.5:81/path?a=b@c");
  addAt("web-2", "https://api.example/");
  addAt("web-3", "[fd00::6]:443");
  add("node-1", {"web", "web-4", "10.0.0.6:82", 0, {}, {}});
  EXPECT_THAT(answers("web.service.consul", Type::Srv),
              ElementsAre("web.service.consul SRV 1 1 80 0a000005.addr.dc1.consul",
                          "web.service.consul SRV 1 1 80 api.example",
                          "web.service.consul SRV 1 1 80 fd000000000000000000000000000006.addr.dc1.consul",
                          "web.service.consul SRV 1 1 82 0a000006.addr.dc1.consul"));
}

TEST_F(HostNames, ReturnsNoRecordsWhenTheAddressIsNotAValidHost) {
  int number = 0;
  for (const std::string& text : std::vector<std::string>{"unix:///run/a.sock", ":80", "two words", "1.2.3",
                                                          "[", ".", std::string(70, 'a')})
    addAt("odd-" + std::to_string(++number), text);
  for (const Type type : {Type::A, Type::Srv, Type::Cname})
    EXPECT_THAT(answers("odd.service.consul", type), IsEmpty());
}

TEST_F(HostNames, PrefersTaggedLanAddressesToTheHostName) {
  ServiceRecord tagged;
  tagged.taggedAddresses = {{"lan_ipv4", "10.0.0.66"}, {"lan_ipv6", "fd00::6"}, {"wan_ipv4", "9.9.9.9"}};
  add("node-1", {"dual", "dual", "a.example", 80, {}, {}}, CheckStatus::Passing, tagged);
  EXPECT_THAT(answers("dual.service.consul", Type::Any),
              ElementsAre("dual.service.consul A 10.0.0.66", "dual.service.consul AAAA"));
  tagged.node = "outside";
  tagged.external = true;
  tagged.spec.address = "10.9.0.1";
  ASSERT_TRUE(run(RegisterService{tagged}).applied());
  EXPECT_THAT(answers("outside.node.consul", Type::Any),
              ElementsAre("outside.node.consul A 10.0.0.66", "outside.node.consul AAAA"));
}

using Standings = ZoneTest;

TEST_F(Standings, OrdersRecordsByWeightAndSumsTheWeightsOfOneAddress) {
  addAt("web-1", "10.0.0.5", 0);
  addAt("web-2", "10.0.0.6", 1);
  addAt("web-3", "10.0.0.6", 1);
  addAt("web-4", "10.0.0.7", 6);
  const std::vector<Record> records = ask("web.service.consul").answers;
  ASSERT_EQ(records.size(), 3U);
  EXPECT_EQ(textOf(records[0]), "web.service.consul A 10.0.0.7");
  EXPECT_EQ(records[0].standing.weight, 3 * records[1].standing.weight);
  EXPECT_EQ(records[2].standing.weight, 0U);
}

TEST_F(Standings, UsesTheWarningWeightAndKeepsThePrimaryFirst) {
  ServiceRecord weighted;
  weighted.passingWeight = 9;
  weighted.warningWeight = 0;
  add("node-1", {"kv", "kv", "", 80, {}, {}}, CheckStatus::Passing, weighted);
  add("node-2", {"kv", "kv", "", 80, {}, {}}, CheckStatus::Warning, weighted);
  EXPECT_EQ(ask("kv.service.consul").answers.at(1).standing.weight, 0U);
  const std::vector<Record> owners = ask("kv.p3.partition.consul").answers;
  EXPECT_EQ(textOf(owners.at(0)), "kv.p3.partition.consul A 10.0.0.2");
  EXPECT_LT(owners.at(0).standing.rank, owners.at(1).standing.rank);
}

}  // namespace
}  // namespace clusterkit::dns
