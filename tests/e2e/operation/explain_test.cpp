// An operator asks real nodes whether all is well, why, and what if.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <Poco/JSON/Parser.h>

#include <csignal>

#include "e2e/support/test_cluster.hpp"
#include "support/test_authority.hpp"

namespace clusterkit::test {
namespace {

using testing::HasSubstr;
using testing::Not;

Finished askWhy(const TestNode& node, std::vector<std::string> words) {
  words.insert(words.begin(), {cliPath(), "--address", node.address()});
  return runToEnd(words, std::chrono::seconds(20), {{"TZ", "XYZ-5:30"}});
}

bool checkSays(const TestNode& node, const std::string& text) {
  return eventually([&] { return node.get("/v1/check").body.find(text) != std::string::npos; });
}

TEST(CheckRoute, NamesFrozenAndDeadNodesAlsoWithoutAMajority) {
  TestCluster cluster;
  cluster.startThree();
  TestNode& asked = cluster.node(1);
  EXPECT_TRUE(checkSays(
      asked, R"({"well":true,"subjects":[{"subject":"nodes","well":true,"summary":"3 of 3 answer")"));
  cluster.node(2).process().freeze();
  EXPECT_TRUE(checkSays(asked, cluster.node(2).address() + " does not respond"));
  cluster.node(3).kill9();
  EXPECT_TRUE(checkSays(asked, "there is no quorum"));
  EXPECT_TRUE(eventually([&] {
    return askWhy(asked, {"explain", "7"}).output.find("knows no leader") != std::string::npos;
  }));
  cluster.node(2).process().signal(SIGCONT);
  EXPECT_EQ(asked.stop(), 0);
}

TEST(CheckRoute, WorksInAClosedClusterAndShowsATokenOnlyWhatItMayRead) {
  const TestAuthority authority;
  const Certificate own = authority.issue("node");
  const std::string secret = (authority.folder() / "secret").string();
  ASSERT_EQ(runToEnd({cliPath(), "new", "secret", secret}).exitCode, 0);
  TestCluster cluster({{"http.tls_certificate", own.certificate},
                       {"http.tls_key", own.key},
                       {"http.tls_authorities", authority.file()},
                       {"http.tls_clients", "required"},
                       {"cluster.secret_file", secret}});
  cluster.add().start();
  cluster.add({{"sink.bad.plugin", "script"}, {"sink.bad.command", "/bin/false"}}).start();
  const std::string story =
      "set -e; cd $DIR\n"
      "ck() { $CLI --authorities $CA --certificate $CERT --key $KEY --address https://$NODE \"$@\"; }\n"
      "as() { curl -sS --cacert $CA --cert $CERT --key $KEY -H \"Authorization: Bearer $(cat $1)\" "
      "https://$NODE/v1/check; }\n"
      "ck wait 60s >made; ck token new root admin=write nodes=read groups=read >root; ck token new low "
      "nodes=read >low\n"
      "ck group set mail --partitions 1 >made; ck --token-file root access close >made\n"
      "await() { for _ in $(seq 300); do as $1 >shown 2>&1 && grep -q \"$2\" shown && return; sleep 0.1; "
      "done\n"
      "cat shown; exit 1; }\n"
      "await root '\"last_error\":\"exit'; await low '\"name\":\"bad\"'; cat shown\n";
  const Finished low = runToEnd({"/bin/sh", "-c", story}, std::chrono::seconds(120),
                                {{"CLI", cliPath()},
                                 {"CA", authority.file()},
                                 {"CERT", own.certificate},
                                 {"KEY", own.key},
                                 {"NODE", cluster.node(1).address()},
                                 {"DIR", cluster.folder()}});
  ASSERT_EQ(low.exitCode, 0) << low.output;
  EXPECT_THAT(low.output,
              testing::AllOf(HasSubstr("2 of 2 answer"), HasSubstr(R"("last_error":"")"),
                             HasSubstr("lacks the permission groups=read"), Not(HasSubstr("mail"))));
}

TEST(CheckRoute, NodesWithoutASecretKeepTheErrorsOfSinksFromWhoeverClaimsToBeOne) {
  TestCluster cluster;
  const TestNode& node =
      cluster.addStarted({{"sink.bad.plugin", "script"}, {"sink.bad.command", "/bin/false"}});
  const auto asNode = [&] {
    return node.send({"GET", "/v1/sinks", "", {{"X-ClusterKit-Asker", "unnamed"}}}).body;
  };
  ASSERT_TRUE(eventually([&] { return node.ready() && asNode().find("exit") != std::string::npos; }))
      << asNode();
  ASSERT_EQ(askWhy(node, {"token", "new", "root", "admin=write"}).exitCode, 0);
  ASSERT_EQ(askWhy(node, {"access", "close"}).exitCode, 0);
  EXPECT_THAT(asNode(), testing::AllOf(HasSubstr(R"("name":"bad")"), Not(HasSubstr("exit"))));
}

TEST(Simulate, GivesTheMovesOfTheRealJoinAndTheHistoryHasThem) {
  TestCluster cluster;
  cluster.startThree();
  TestNode& node = cluster.follower();
  ASSERT_TRUE(checkSays(node, R"({"well":true)"));
  auto expected = node.owners();
  const Finished simulated = askWhy(node, {"--json", "simulate", "--add", "node-4:weight=2"});
  ASSERT_EQ(simulated.exitCode, 0) << simulated.output;
  const auto moves =
      Poco::JSON::Parser().parse(simulated.output).extract<Poco::JSON::Object::Ptr>()->getArray("moves");
  std::string moved;
  for (unsigned i = 0; i < moves->size(); ++i) {
    moved = moves->getObject(i)->getValue<std::string>("partition");
    expected.at(moved).clear();
    for (const auto& owner : *moves->getObject(i)->getArray("to"))
      expected[moved].push_back(owner.toString());
  }
  ASSERT_EQ(moves->size(), 64U);
  EXPECT_THAT(askWhy(node, {"simulate", "--add", "node-4:weight=2"}).output, HasSubstr("0 -> 64   added"));
  cluster.addStarted({{"node.weight", "2"}});
  EXPECT_TRUE(eventually([&] { return node.owners() == expected; }));

  const std::string cause = "in the rebalance that gives node-4 its share";
  EXPECT_THAT(askWhy(node, {"explain", moved}).output, HasSubstr(cause));
  EXPECT_THAT(askWhy(node, {"owners", moved, "--at", "0s"}).output,
              testing::AllOf(HasSubstr(cause), Not(HasSubstr("founded"))));
  const auto changes = node.json("/v1/partitions/" + moved + "/owners")->getArray("changes");
  const std::string founded =
      changes->getObject(static_cast<unsigned>(changes->size()) - 1)->getValue<std::string>("at");
  EXPECT_THAT(askWhy(node, {"owners", moved, "--at", founded}).output,
              HasSubstr("when the cluster was bootstrapped"));
  std::string anHourEarlier = founded;
  anHourEarlier.replace(anHourEarlier.size() - 1, 1, "+01:00");
  EXPECT_THAT(askWhy(node, {"owners", moved, "--at", anHourEarlier}).output,
              HasSubstr("begins at " + founded));
  const Finished byClock = runToEnd({"/bin/sh", "-c", "sleep 1; $0 --address $1 owners $2 --at $(date +%T)",
                                     cliPath(), node.address(), moved},
                                    std::chrono::seconds(20), {{"TZ", "XYZ-5:30"}});
  EXPECT_THAT(byClock.output, HasSubstr(cause));
}

TEST(Explain, RefusesWhatIsNotThereByName) {
  TestCluster cluster;
  const TestNode& node = cluster.addStarted();
  ASSERT_TRUE(eventually([&] {
    return askWhy(node, {"group", "set", "jobs", "--tasks", "report"}).exitCode == 0;
  }));
  const std::vector<std::pair<std::vector<std::string>, std::string>> stories = {
      {{"explain", "jobs/report"}, "No worker of the group runs"},
      {{"explain", "node-1"}, "is the only voter"},
      {{"explain", "jobs/x"}, "group 'jobs' has no partition 'x'"},
      {{"explain", "mail/1"}, "there is no group 'mail'"},
      {{"explain", "node1"}, "did you mean 'node-1'?"},
      {{"explain", "partition-64"}, "has partition-0 to partition-63"},
      {{"simulate", "--fail-zone", "b"}, "there is no zone 'b'"},
      {{"simulate", "--add", "n:wieght=2"}, "after the colon"},
      {{"simulate", "--remove", "node-1"}, "would be refused: node node-1 is the last one"},
      {{"owners", "7", "--at", "25:00"}, "expected a time of day"},
      {{"owners", "7", "--at", "2026-02-30T00:00:00Z"}, "at must be a time like"}};
  for (const auto& [words, line] : stories) EXPECT_THAT(askWhy(node, words).output, HasSubstr(line));
  EXPECT_EQ(node.get("/v1/explain").status, 400);
  EXPECT_EQ(node.get("/v1/explain?node=node-1&group=jobs").status, 400);
}

}  // namespace
}  // namespace clusterkit::test
