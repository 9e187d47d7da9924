// A running node takes its configuration anew: by `clusterkit reload`, POST /v1/node/reload and SIGHUP.
#include <signal.h>

#include "e2e/support/hooked_cluster.hpp"

namespace clusterkit::test {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class Reload : public HookedCluster {
 protected:
  TestNode& oneNode(const Settings& settings = {}) {
    TestNode& node = addHooked(settings);
    EXPECT_TRUE(eventually([&] { return node.ready() && isDone(node); }));
    return node;
  }
  static HttpAnswer reload(TestNode& node) {
    node.writeConfig();
    return node.send({.method = "POST", .target = "/v1/node/reload"});
  }
  static void change(TestNode& node, const Settings& settings) {
    for (const auto& [key, value] : settings) node.set(key, value);
    const HttpAnswer response = reload(node);
    ASSERT_EQ(response.status, 200) << response.body;
  }
  static Finished command(const TestNode& node, std::vector<std::string> words) {
    words.insert(words.begin(), {cliPath(), "--address", node.address()});
    return runToEnd(words);
  }
};

TEST_F(Reload, TheCommandSaysWhatCountsNowAndWhatWaits) {
  TestNode& node = oneNode();
  EXPECT_THAT(command(node, {"reload"}).output, HasSubstr("the configuration has not changed"));
  node.set("log.level", "debug");
  node.set("http.threads", "2");
  node.set("rebalance.grace", "1m");
  node.writeConfig();
  const Finished table = command(node, {"reload"});
  EXPECT_EQ(table.exitCode, 0) << table.output;
  EXPECT_THAT(table.output,
              AllOf(HasSubstr("log.level"), HasSubstr("now"), HasSubstr("http.threads"),
                    HasSubstr("after a restart of this node"), HasSubstr("clusterkit rebalance settings")));
  EXPECT_THAT(command(node, {"--json", "reload"}).output,
              HasSubstr(R"("restart":[{"key":"http.threads","before":"1","after":"2","secret":false}])"))
      << "it waits for as long as it takes";

  node.set("http.max_headers", "many");
  node.writeConfig();
  const Finished refused = command(node, {"reload"});
  EXPECT_EQ(refused.exitCode, 1);
  EXPECT_THAT(refused.output,
              AllOf(HasSubstr(".ini:"), HasSubstr("[http] max_headers = 'many'"), HasSubstr("allowed")));
}

TEST_F(Reload, ChangesOfTheNodeAndItsServicesReachTheCluster) {
  TestNode& node = oneNode({{"service.orders.address", "127.0.0.1:7000"}});
  const auto present = [&] { return node.json("/v1/nodes/node-1"); };
  change(node, {{"node.name", "Berlin"},
                {"node.zone", "a"},
                {"node.weight", "7"},
                {"service.orders.address", "127.0.0.1:7001"},
                {"service.mail.address", "127.0.0.1:2525"}});
  EXPECT_EQ(text(present(), "name"), "Berlin");
  EXPECT_EQ(text(present(), "zone"), "a");
  EXPECT_EQ(text(present(), "weight"), "7");
  EXPECT_THAT(node.get("/v1/status").body, HasSubstr("Berlin"));
  ASSERT_TRUE(eventually([&] { return hook(1).told("service_change").size() >= 3; }));
  node.unset("service.mail.address");
  EXPECT_EQ(reload(node).status, 200);
  ASSERT_TRUE(eventually([&] { return hook(1).told("service_change").size() >= 4; }));

  node.process().kill9();
  node.start();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  EXPECT_EQ(text(present(), "weight"), "7");
}

TEST_F(Reload, SinksAreAddedRemovedAndRecreated) {
  TestNode& node = oneNode();
  ASSERT_EQ(node.put("before", "1").status, 200);
  ASSERT_TRUE(eventually([&] { return isDone(node); }));
  const std::uint64_t last = hook(1).told().back().seq;

  const Hook late(cluster_.folder(), "late");
  change(node, late.settings("late"));
  ASSERT_EQ(node.put("after", "2").status, 200);
  ASSERT_TRUE(eventually([&] { return !late.told().empty() && isDone(node, "late") && isDone(node); }));
  EXPECT_EQ(late.told().front().seq, last + 1) << "a new sink begins with what is new";
  expectNoGap(hook(1).told());

  const Hook other(cluster_.folder(), "other");
  const std::size_t deliveredBefore = hook(1).told().size();
  change(node, other.settings());
  ASSERT_EQ(node.put("third", "3").status, 200);
  ASSERT_TRUE(eventually([&] { return other.told().size() == 1 && isDone(node, "late"); }));
  EXPECT_EQ(hook(1).told().size(), deliveredBefore) << "the old one is told no more";

  for (const auto& [key, value] : late.settings("late")) node.unset(key);
  EXPECT_EQ(reload(node).status, 200);
  EXPECT_EQ(node.get("/v1/sinks/late").status, 404);
  EXPECT_EQ(node.get("/v1/sinks/audit").status, 200);
}

TEST_F(Reload, NeedsNoRestartForANewLeaderScopedSink) {
  TestNode& node = oneNode();
  const Hook late(cluster_.folder(), "late");
  for (const auto& [key, value] : late.settings("late")) node.set(key, value);
  node.set("sink.late.scope", "leader");
  EXPECT_THAT(reload(node).body, AllOf(HasSubstr("sink.late.scope"), HasSubstr(R"("restart":[])")));
  EXPECT_EQ(text(node.json("/v1/sinks/late"), "scope"), "leader");
}

TEST_F(Reload, WhatIsWrongAnywhereChangesNothing) {
  TestNode& node = oneNode();
  const std::map<std::string, std::pair<std::string, std::string>> mistakes = {
      {"sink.audit.command", {"/no/such/program", "/no/such/program"}},
      {"store.sinchronous", {"full", "synchronous"}},
      {"plugins.store", {"sqlight", "sqlite"}},
      {"log.file", {"/no/such/folder/log", "/no/such/folder/log"}},
      {"service.orders.address", {"nowhere", "service.orders"}}};
  for (const auto& [key, mistake] : mistakes) {
    const auto before = node.setting(key);
    node.set("node.zone", "b");
    node.set("http.allowed_hosts", "cluster.example");
    node.set(key, mistake.first);
    const HttpAnswer response = reload(node);
    EXPECT_EQ(response.status, 400) << response.body;
    EXPECT_THAT(response.body, HasSubstr(mistake.second));
    EXPECT_EQ(text(node.json("/v1/nodes/node-1"), "zone"), "") << key;
    EXPECT_EQ(node.get("http://cluster.example/cluster").status, 403) << key;
    before ? node.set(key, *before) : node.unset(key);
  }
  ASSERT_EQ(node.put("k", "v").status, 200);
  ASSERT_TRUE(eventually([&] { return hook(1).told("value_change").size() == 1; }));
}

TEST_F(Reload, LimitsOfTheHttpApiCountFromTheNextRequestOn) {
  TestNode& node = oneNode();
  const auto statusOf = [&](const HttpRequest& request) { return node.send(request).status; };
  const std::string longText(2000, 'x');
  const std::map<std::string, std::pair<std::string, HttpRequest>> limits = {
      {"http.max_target_size", {"256B", {.target = "/health?" + longText}}},
      {"http.max_header_size", {"1KiB", {.target = "/health", .headers = {{"X-Long", longText}}}}},
      {"http.max_body_size", {"1KiB", {.method = "PUT", .target = "/v1/kv/long", .body = longText}}}};
  const std::map<std::string, int> refusals = {
      {"http.max_target_size", 414}, {"http.max_header_size", 431}, {"http.max_body_size", 413}};
  for (const auto& [key, limit] : limits) {
    const int before = statusOf(limit.second);
    EXPECT_NE(before, refusals.at(key));
    change(node, {{key, limit.first}});
    EXPECT_EQ(statusOf(limit.second), refusals.at(key)) << key;
    node.unset(key);
    EXPECT_EQ(reload(node).status, 200);
    EXPECT_EQ(statusOf(limit.second), before) << key;
  }
  EXPECT_EQ(statusOf({.target = "http://cluster.example/cluster"}), 403);
  change(node, {{"http.allowed_hosts", "cluster.example"}});
  EXPECT_EQ(statusOf({.target = "http://cluster.example/cluster"}), 200);
  EXPECT_EQ(statusOf({.target = "http://other.example/cluster"}), 403);
}

TEST_F(Reload, ANodeThatWaitsForAWrongSeedJoinsByTheRightOne) {
  TestNode& first = oneNode();
  TestNode& late = cluster_.add({{"cluster.seeds", "127.0.0.1:" + std::to_string(freePort())}});
  late.start();
  ASSERT_TRUE(eventually([&] { return late.log().find("join_failed") != std::string::npos; }));
  change(late, {{"cluster.seeds", first.address()}});
  EXPECT_TRUE(eventually([&] { return cluster_.allActive(2); }));
}

TEST_F(Reload, AStopLeavesTheClusterIfTheLastReloadSaidSo) {
  oneNode();
  TestNode& node = addHooked();
  ASSERT_TRUE(eventually([&] { return cluster_.allActive(2); }));
  change(node, {{"node.leave_on_stop", "true"}, {"node.leave_timeout", "3s"}});
  EXPECT_EQ(node.stop(), 0);
  EXPECT_EQ(cluster_.node(1).status("node-2"), "left");
}

// The signal has no answer, so the log has it.
TEST_F(Reload, SighupReopensTheLogAlsoWhenTheConfigurationIsRefused) {
  const std::filesystem::path log = cluster_.folder() / "node.log",
                              rotated = cluster_.folder() / "node.log.1";
  TestNode& node = oneNode({{"log.file", log.string()}});
  const auto hangUp = [&](const std::string& event) {
    std::filesystem::rename(log, rotated);
    node.writeConfig();
    node.process().signal(SIGHUP);
    EXPECT_TRUE(eventually([&] { return readFile(log).find(event) != std::string::npos; })) << event;
    EXPECT_THAT(readFile(rotated), Not(HasSubstr(event)));
  };
  node.set("node.zone", "a");
  hangUp("reloaded");
  EXPECT_THAT(readFile(log), HasSubstr("setting_changed key=node.zone after=a"));
  node.set("node.weight", "heavy");
  hangUp("reload_refused");
  EXPECT_THAT(readFile(log), AllOf(HasSubstr("[node] weight = 'heavy'"), HasSubstr("nothing was changed")));

  const std::filesystem::path elsewhere = cluster_.folder() / "other.log";
  node.set("node.weight", "2");
  change(node, {{"log.file", elsewhere.string()}, {"log.format", "json"}, {"log.level", "debug"}});
  ASSERT_EQ(node.put("k", "v").status, 200);
  EXPECT_THAT(readFile(elsewhere), HasSubstr("\"event\":\"reloaded\""));
}

TEST_F(Reload, ManySignalsAtOnceLoseNoChange) {
  TestNode& node = oneNode();
  for (int weight = 2; weight <= 20; ++weight) {
    node.set("node.weight", std::to_string(weight));
    node.writeConfig();
    node.process().signal(SIGHUP);
  }
  EXPECT_TRUE(eventually([&] { return text(node.json("/v1/nodes/node-1"), "weight") == "20"; }));
}

TEST_F(Reload, CredentialsAreNeverShown) {
  TestNode& node = oneNode({{"sink.web.plugin", "webhook"},
                            {"sink.web.url", "http://127.0.0.1:1/hook"},
                            {"sink.web.headers", "Authorization: first-token"},
                            {"sink.web.secret", "first-secret"}});
  node.set("sink.web.headers", "Authorization: second-token");
  node.set("sink.web.secret", "second-secret");
  const HttpAnswer response = reload(node);
  EXPECT_EQ(response.status, 200) << response.body;
  EXPECT_THAT(response.body,
              HasSubstr(R"({"key":"sink.web.secret","before":null,"after":null,"secret":true})"));
  for (const std::string& shown : {response.body, node.log()})
    for (const char* word : {"first-", "second-"}) EXPECT_THAT(shown, Not(HasSubstr(word)));
}

}  // namespace
}  // namespace clusterkit::test
