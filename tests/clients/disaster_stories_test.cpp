// The stories in which registrations, watched lists, elections and locks survive a disaster. All languages
// share each story's cluster, so they also find each other and compete in one election.
#include <gmock/gmock.h>

#include <algorithm>

#include "clients/contest.hpp"
#include "clients/languages.hpp"
#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

constexpr int kLocalPort = 80, kWidePort = 81;

// Each program has an instance of "web" at its first node, and one that is cluster-wide.
class Disasters : public testing::Test {
 protected:
  struct Program {
    const Language& language;
    std::unique_ptr<DriverProcess> driver;
  };

  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(cluster.startThree());
    home = &cluster.leader();
    addresses = {home->address()};
    for (TestNode* node : cluster.running())
      if (node != home) addresses.push_back(node->address());
    for (const Language& language : kLanguages) {
      programs.push_back({language, connected(language, addresses)});
      EXPECT_RESPONSE(programs.back().driver, R"({"do":"track","service":"web"})", kOk);
    }
  }

  // Sends a request to all programs at once, with the name of the language in place of each $.
  static std::vector<std::string> askEach(std::vector<Program>& asked, const std::string& request) {
    for (Program& program : asked) program.driver->send(withName(request, program.language.name));
    std::vector<std::string> responses;
    responses.reserve(asked.size());
    for (Program& program : asked) responses.push_back(text(program.driver->answer()));
    return responses;
  }
  void expectOfAll(const std::string& request, const testing::Matcher<std::string>& expected = kOk) {
    EXPECT_THAT(askEach(programs, request), testing::Each(expected)) << request;
  }
  static std::string withName(std::string text, const std::string& name) {
    for (std::size_t at = 0; (at = text.find('$')) != std::string::npos;) text.replace(at, 1, name);
    return text;
  }

  void registerAll(int localPort = kLocalPort, int widePort = kWidePort, const std::string& more = "") {
    const std::string request = R"({"do":"register","service":"web","ttl_ms":3000)" + more + R"(,"port":)";
    expectOfAll(request + std::to_string(localPort) + R"(,"id":"$-local"})");
    expectOfAll(request + std::to_string(widePort) +
                R"(,"id":"$-wide","address":"10.0.0.7","cluster_wide":true})");
  }

  static std::string listOf(const std::vector<std::string>& instances) {
    std::vector<std::string> all;
    for (const Language& language : kLanguages)
      for (const std::string& instance : instances) all.push_back(language.name + instance);
    std::ranges::sort(all);
    return R"("found":)" + quoted(all);
  }
  static void expectLists(std::vector<Program>& readers, const std::vector<std::string>& instances) {
    const auto matches = testing::Each(testing::HasSubstr(listOf(instances)));
    std::vector<std::string> lists;
    eventually([&] { return testing::Value(lists = askEach(readers, R"({"do":"tracked"})"), matches); });
    EXPECT_THAT(lists, matches);
  }

  // The change of health proves that the reports still arrive, and that the lists are still followed.
  void expectRecovery(Contest& contest,
                      const std::vector<std::string>& instances = {"-local:80", "-wide:81"}) {
    EXPECT_TRUE(eventually([&] { return contest.isSettled(); }));
    expectLists(programs, instances);
    expectOfAll(R"({"do":"health","well":false})");
    expectLists(programs, {});
    expectOfAll(R"({"do":"health","well":true})");
    expectLists(programs, instances);
  }

  void startStopped() {
    for (std::size_t number = 1; number <= cluster.size(); ++number)
      if (!cluster.node(number).running()) cluster.node(number).start();
  }
  void killAll() {
    for (TestNode* node : cluster.running()) node->kill9();
  }
  static void runCli(std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), cliPath());
    const Finished finished = runToEnd(arguments);
    ASSERT_EQ(finished.exitCode, 0) << finished.output;
  }

  TestCluster cluster;
  TestNode* home = nullptr;  // This is every client's first node, and it leads the cluster.
  std::vector<std::string> addresses;
  std::vector<Program> programs;
};

TEST_F(Disasters, OnlyLocalInstancesDependOnTheOwnNode) {
  Contest contest(addresses);
  registerAll();
  const std::string offer =
      R"({"do":"offer","service":"job","id":"$","port":1,"ttl_s":60,"address":"10.0.0.7","cluster_wide":true})";
  expectOfAll(offer);
  ASSERT_TRUE(eventually([&] { return contest.isSettled(); }));

  home->kill9();
  expectRecovery(contest, {"-wide:81"});
  expectOfAll(R"({"do":"report","service":"job","id":"$","well":true})");
  expectOfAll(offer);
  expectOfAll(R"({"do":"withdraw","service":"job","id":"$"})", R"({"removed":true})");

  home->start();
  expectLists(programs, {"-local:80", "-wide:81"});
  expectOfAll(R"({"do":"deregister","id":"$-local"})");
  expectOfAll(R"({"do":"deregister","id":"$-wide"})");
  const auto isEmpty = testing::HasSubstr(R"("instances":[])");
  eventually([&] { return testing::Value(home->get("/v1/services/web").body, isEmpty); });
  EXPECT_THAT(home->get("/v1/services/web").body, isEmpty);
}

TEST_F(Disasters, EverythingResumesAfterAllNodesRestart) {
  Contest contest(addresses);
  registerAll();
  ASSERT_TRUE(eventually([&] { return contest.isSettled(); }));
  killAll();
  startStopped();
  ASSERT_TRUE(eventually([&] { return cluster.node(1).ready(); }));
  expectRecovery(contest);
}

TEST_F(Disasters, ReleasesAndReportsOutlastALostQuorum) {
  if (consensusUnderTest() != "raft") GTEST_SKIP() << "an outside engine keeps its quorum without the nodes";
  Contest contest(addresses);
  registerAll();
  std::vector<Program> holders;  // Their sessions do not expire during the test.
  for (const Language& language : kLanguages)
    holders.push_back({language, connected(language, addresses, R"(,"timeout_ms":2000)")});
  for (const std::string verb : {R"("lock","key":"lock-$")", R"("campaign","value":"v","key":"election-$")"})
    EXPECT_THAT(askEach(holders, R"({"ttl_ms":3600000,"wait_ms":50000,"do":)" + verb + "}"),
                testing::Each(testing::MatchesRegex(R"(\{"lock":[0-9]+\})")));
  ASSERT_TRUE(eventually([&] { return contest.isSettled(); }));
  expectLists(programs, {"-local:80", "-wide:81"});

  for (TestNode* node : cluster.running())
    if (node != home) node->kill9();
  askEach(holders, R"({"do":"release"})");
  askEach(holders, R"({"do":"resign"})");
  EXPECT_TRUE(eventually([&] { return contest.leader() == 0; }));
  for (Program& program : programs)  // The outage is longer than a TTL, and than a long poll.
    EXPECT_TRUE(eventually(
        [&] { return program.driver->ask(R"({"do":"tracked"})")->getValue<int>("age_ms") > 8000; }));
  expectOfAll(R"({"do":"tracked"})", testing::HasSubstr(listOf({"-local:80", "-wide:81"})));

  startStopped();
  expectRecovery(contest);
  for (const std::string verb : {R"("lock","key":"lock-$")", R"("campaign","value":"v","key":"election-$")"})
    expectOfAll(R"({"wait_ms":50000,"do":)" + verb + "}", testing::MatchesRegex(R"(\{"lock":[0-9]+\})"));
}

TEST_F(Disasters, ARestoreBringsBackNeitherOldInstancesNorOldLeaders) {
  if (consensusUnderTest() != "raft") GTEST_SKIP() << "an outside engine keeps the former cluster";
  Contest contest(addresses);
  ASSERT_TRUE(eventually([&] { return contest.isSettled(); }));
  registerAll(1, 2);  // The backup has an older definition of the local instances, and no cluster-wide ones.
  expectOfAll(R"({"do":"deregister","id":"$-wide"})");
  const std::string backup = cluster.folder() / "backup";
  ASSERT_NO_FATAL_FAILURE(runCli({"--address", home->address(), "snapshot", "save", backup}));
  expectOfAll(R"({"do":"deregister","id":"$-local"})");
  registerAll();
  expectLists(programs, {"-local:80", "-wide:81"});
  const std::uint64_t former = contest.leader();

  killAll();
  for (std::size_t number = 1; number <= cluster.size(); ++number) cluster.node(number).loseData();
  TestNode& first = cluster.node(1);
  ASSERT_NO_FATAL_FAILURE(runCli({"snapshot", "restore", backup, first.dataDir(), first.id(), "--force"}));
  startStopped();
  ASSERT_TRUE(eventually([&] { return contest.leader() == 0 && first.ready(); }));
  ASSERT_NO_FATAL_FAILURE(runCli({"--address", first.address(), "locks", "resume"}));
  expectRecovery(contest);
  EXPECT_TRUE(eventually([&] { return contest.leader() > former; }));
}

TEST_F(Disasters, AFrozenProgramIsReplacedAndKnowsIt) {
  registerAll(kLocalPort, kWidePort, R"(,"deregister_after_ms":1000)");
  const auto won = testing::MatchesRegex(R"(\{"lock":[0-9]+\})");
  expectOfAll(R"({"do":"lock","key":"lock-$","ttl_ms":3000,"wait_ms":50000})", won);
  expectOfAll(R"({"do":"campaign","key":"$","value":"former","ttl_ms":3000,"wait_ms":50000})", won);
  std::vector<Program> successors;
  for (const Language& language : kLanguages)
    successors.push_back({language, connected(language, addresses)});
  const auto expectOfSuccessors = [&](const std::string& request,
                                      const testing::Matcher<std::string>& expected) {
    EXPECT_THAT(askEach(successors, request), testing::Each(expected)) << request;
  };
  const std::string observed = R"({"do":"observed","wait_ms":50000})";
  expectOfSuccessors(R"({"do":"observe","key":"$"})", kOk);
  expectOfSuccessors(observed, testing::HasSubstr("former"));

  for (Program& program : programs) program.driver->freeze();
  expectOfSuccessors(observed, R"({"lock":null,"value":null})");
  expectOfSuccessors(R"({"do":"campaign","key":"$","value":"next","wait_ms":50000})", won);
  expectOfSuccessors(R"({"do":"lock","key":"lock-$","wait_ms":50000})", won);
  expectOfSuccessors(observed, testing::HasSubstr("next"));
  EXPECT_TRUE(eventually([&] {
    return testing::Value(home->get("/v1/services/web").body, testing::HasSubstr(R"("instances":[])"));
  }));

  for (Program& program : programs) program.driver->thaw();
  expectOfAll(R"({"do":"leads"})", R"({"leads":false})");
  expectOfAll(R"({"do":"held"})", R"({"held":false})");
  expectOfAll(R"({"do":"fenced","key":"work","value":"x"})", testing::HasSubstr(R"("error":"fenced")"));
  expectOfAll(R"({"do":"resign"})");
  askEach(programs, R"({"do":"release"})");
  expectLists(programs, {"-local:80", "-wide:81"});
  expectOfSuccessors(R"({"do":"fenced","key":"work","value":"x"})", testing::HasSubstr(R"("version")"));
  expectOfSuccessors(R"({"do":"release"})", kOk);
}

}  // namespace
}  // namespace clusterkit::test
