// What real nodes say of services around restarts and reloads, and what their checks leave behind.
#include <signal.h>
#include <unistd.h>

#include "e2e/support/hooked_cluster.hpp"
#include "support/answering_server.hpp"
#include "support/full_listener.hpp"

namespace clusterkit::test {
namespace {

using testing::HasSubstr;
using testing::Not;

class CheckResults : public testing::Test {
 protected:
  TestNode& ready(TestNode& node) {
    EXPECT_TRUE(eventually([&] { return node.ready(); }));
    return node;
  }
  static std::string shown(const TestNode& node, const std::string& service) {
    return node.get("/v1/services/" + service).body;
  }
  static bool shows(const TestNode& node, const std::string& service, const std::string& part) {
    return eventually([&] { return shown(node, service).find(part) != std::string::npos; });
  }
  static void registerPassing(const TestNode& node, const std::string& service, const std::string& ttl) {
    const std::string target = "/v1/services/" + service + "/" + service;
    ASSERT_EQ(node.send({"PUT", target, R"({"checks":[{"ttl":")" + ttl + R"("}]})"}).status, 200);
    ASSERT_EQ(node.send({"POST", target + "/pass"}).status, 200);
  }
  static HttpAnswer reload(TestNode& node, const Settings& changes) {
    for (const auto& [key, value] : changes) node.set(key, value);
    node.writeConfig();
    return node.send({"POST", "/v1/node/reload"});
  }

  TestCluster cluster_{Settings{{"consensus.snapshot_entries", "50"}}};
};

TEST_F(CheckResults, ARestartNeitherRenewsNorEndsATimeToLive) {
  TestNode& node = ready(cluster_.addStarted());
  for (const char* service : {"lasts", "over", "unknown"}) registerPassing(node, service, "1h");
  ASSERT_EQ(node.stop(), 0);
  // As if an hour had passed for one, and the report of another were lost.
  const std::filesystem::path file = node.dataDir() / "check-reports";
  const std::string saved = readFile(file);
  ASSERT_THAT(saved, HasSubstr(" passing service:over\n"));
  std::ofstream(file) << saved.substr(0, saved.find('\n') + 1) << "1000 passing service:over\n";
  node.start();
  EXPECT_TRUE(shows(node, "over", R"("problem":"TTL expired")"));
  EXPECT_TRUE(shows(node, "unknown", R"("problem":"no report since its node has started")"));
  EXPECT_THAT(shown(node, "lasts"), Not(HasSubstr(R"("status":"critical")")));
}

TEST_F(CheckResults, ATimeToLiveComesBackWithItsNodeAndAnOldSnapshotDoesNotFailIt) {
  cluster_.startThree();
  TestNode& node = cluster_.node(3);
  ASSERT_EQ(node.send({"PUT", "/v1/services/job/job", R"({"checks":[{"ttl":"1h"}]})"}).status, 200);
  for (int i = 0; i < 60; ++i) ASSERT_EQ(node.put("filler", std::to_string(i)).status, 200);
  ASSERT_EQ(node.send({"POST", "/v1/services/job/job/pass"}).status, 200);
  ASSERT_TRUE(eventually(
      [&] { return readFile(node.dataDir() / "check-reports").find("passing") != std::string::npos; }));
  node.kill9();
  ASSERT_TRUE(shows(cluster_.node(1), "job", "its node is down"));
  node.start();
  EXPECT_TRUE(shows(cluster_.node(1), "job", R"("problem":"")"));
}

TEST_F(CheckResults, AReloadMakesNoFailedServicePassing) {
  const FullListener silent;
  TestNode& node =
      ready(cluster_.addStarted({{"service.web.address", "127.0.0.1:" + std::to_string(silent.port())},
                                 {"service.web.check", "tcp"},
                                 {"service.web.timeout", "10ms"}}));
  ASSERT_TRUE(shows(node, "web", "no response within 10 ms"));
  ASSERT_EQ(reload(node, {{"service.web.timeout", "1h"}}).status, 200);
  ASSERT_TRUE(shows(node, "web", R"("timeout":"1h")"));
  EXPECT_THAT(shown(node, "web"), Not(HasSubstr(R"("status":"passing")")));
  ASSERT_EQ(node.send({"DELETE", "/v1/services/web/web"}).status, 200);
  ASSERT_EQ(node.stop(), 0);
  node.start();
  ASSERT_TRUE(shows(ready(node), "web", R"("id":"web")"));
  EXPECT_THAT(shown(node, "web"), Not(HasSubstr(R"("status":"passing")")));
}

TEST_F(CheckResults, ThePasswordOfAUrlIsInNoResponseAndNoLog) {
  const AnsweringServer web([](const std::string&) { return httpOk("fine"); });
  const std::string login = "http://me:hunter2@" + web.address();
  TestNode& node = ready(
      cluster_.addStarted({{"service.web.address", web.address()}, {"service.web.check", login + "/a"}}));
  ASSERT_TRUE(shows(node, "web", "HTTP 200 OK"));
  const std::string responses = shown(node, "web") +
                                reload(node, {{"service.web.check", login + "/b"}}).body +
                                reload(node, {{"service.web.check", login + "x"}}).body;
  EXPECT_THAT(responses, HasSubstr("http://***@" + web.address() + "/b"));
  EXPECT_THAT(responses + node.log() + node.get("/v1/events").body, Not(HasSubstr("hunter2")));
}

TEST_F(CheckResults, ANodeThatIsProcess1WaitsForTheOrphansOfScripts) {
  const std::vector<std::string> unshare = {"/usr/bin/unshare", "--pid", "--kill-child", "--mount-proc"};
  std::vector<std::string> trial = unshare;
  trial.emplace_back("/bin/true");
  if (runToEnd(trial).exitCode != 0) GTEST_SKIP() << "this user may not make a PID namespace";
  // It passes once an orphan that has left its session is gone.
  const std::filesystem::path script = cluster_.folder() / "check";
  std::ofstream(script) << "#!/bin/sh\norphan=$(setsid -f sh -c 'echo $$')\n"
                           "while [ -e /proc/$orphan ]; do sleep 0.01; done; echo gone\n";
  std::filesystem::permissions(script, std::filesystem::perms::owner_all);
  TestNode& node = cluster_.add({{"checks.scripts", "true"},
                                 {"service.web.address", "127.0.0.1:80"},
                                 {"service.web.check", "script"},
                                 {"service.web.check_command", script.string()}},
                                Format::ini, {.launcher = unshare});
  node.start();
  EXPECT_TRUE(shows(node, "web", R"("status":"passing","output":"gone\n")"));
  const std::string launcher = std::to_string(node.process().pid());
  const pid_t first = std::stoi(readFile("/proc/" + launcher + "/task/" + launcher + "/children"));
  ASSERT_EQ(::kill(first, SIGTERM), 0);
  EXPECT_EQ(node.process().waitExit(30s), 0);
  EXPECT_THAT(node.log(), HasSubstr("stopped"));
}

}  // namespace
}  // namespace clusterkit::test
