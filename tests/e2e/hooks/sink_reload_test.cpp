// A hook sink is configured anew while its node runs: POST /v1/sinks/{name}/reload.
#include <atomic>
#include <thread>

#include "e2e/support/hooked_cluster.hpp"

namespace clusterkit::test {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;

class SinkReload : public HookedCluster {
 protected:
  HttpAnswer reload(TestNode& node, const std::string& name = "audit") {
    return node.send({.method = "POST", .target = "/v1/sinks/" + name + "/reload"});
  }
  TestNode& oneNode(const Settings& settings = {}) {
    TestNode& node = addHooked(settings);
    EXPECT_TRUE(eventually([&] { return node.ready() && isDone(node); }));
    return node;
  }
};

TEST_F(SinkReload, GoesOnWithTheNewCommandFromTheCursorAndTellsNothingTwice) {
  TestNode& node = oneNode();
  ASSERT_EQ(node.put("before", "1").status, 200);
  ASSERT_TRUE(eventually([&] { return isDone(node); }));
  const std::uint64_t last = hook(1).told().back().seq;

  const Hook other(cluster_.folder(), "other");
  for (const auto& [key, value] : other.settings()) node.set(key, value);
  node.writeConfig();
  const HttpAnswer answer = reload(node);
  EXPECT_EQ(answer.status, 200) << answer.body;
  EXPECT_THAT(answer.body, HasSubstr("\"name\":\"audit\""));
  ASSERT_EQ(node.put("after", "2").status, 200);
  ASSERT_TRUE(eventually([&] { return isDone(node); }));
  EXPECT_EQ(hook(1).told().back().seq, last) << "the old one is told no more";
  const auto told = other.told();
  ASSERT_FALSE(told.empty());
  EXPECT_EQ(told.front().seq, last + 1);
  expectNoGap(told);
}

TEST_F(SinkReload, WhatIsWrongIsRefusedInOneLineAndChangesNothing) {
  TestNode& node = oneNode();
  const auto refused = [&](const std::string& key, const std::string& value, const std::string& says) {
    node.set(key, value);
    node.writeConfig();
    const HttpAnswer answer = reload(node);
    EXPECT_EQ(answer.status, 400) << answer.body;
    EXPECT_THAT(answer.body, HasSubstr(says));
    node.unset(key);
  };
  refused("sink.audit.timeout", "soon", "timeout");
  refused("sink.audit.no-such-key", "1", "no-such-key");
  refused("sink.audit.isolation", "jail", "isolation");
  const std::string command = hook(1).settings().at("sink.audit.command");
  refused("sink.audit.command", "/no/such/program", "/no/such/program");
  node.set("sink.audit.command", command);

  node.set("sink.audit.scope", "leader");
  node.writeConfig();
  const HttpAnswer scope = reload(node);
  EXPECT_EQ(scope.status, 409) << scope.body;
  EXPECT_THAT(scope.body, HasSubstr("stays every"));
  node.unset("sink.audit.scope");
  EXPECT_EQ(reload(node, "nobody").status, 404);

  ASSERT_EQ(node.put("k", "v").status, 200);
  ASSERT_TRUE(eventually([&] { return hook(1).told("value_change").size() == 1; }));
  expectNoGap(hook(1).told());
}

TEST_F(SinkReload, FindsAPluginThatHasComeSinceTheStart) {
  const std::filesystem::path plugins = cluster_.folder() / "own-plugins";
  std::filesystem::create_directory(plugins);
  TestNode& node = oneNode({{"plugins.path", plugins.string()}});
  node.unset("sink.audit.command");
  node.set("sink.audit.plugin", "counter");
  node.writeConfig();
  const HttpAnswer early = reload(node);
  EXPECT_EQ(early.status, 400) << early.body;
  EXPECT_THAT(early.body, HasSubstr("counter"));
  trustedCopy(std::filesystem::path(CLUSTERKIT_BUILD_DIR) / "tests/host/loader/bad_plugins/counter.so",
              plugins);
  const HttpAnswer answer = reload(node);
  EXPECT_EQ(answer.status, 200) << answer.body;
  EXPECT_THAT(answer.body, HasSubstr("\"plugin\":\"counter\""));
}

TEST_F(SinkReload, EndsWhatHangsAndTellsItsEventAgain) {
  const Hook hangs(cluster_.folder(), "hangs", "sleep 1000");
  TestNode& node = oneNode(hangs.settings("slow") + Settings{{"sink.slow.events", "value_change"}});
  ASSERT_EQ(node.put("k", "v").status, 200);
  ASSERT_TRUE(eventually([&] { return sink(node, "slow")->optValue<int>("under_way", 0) == 1; }));
  const Hook quick(cluster_.folder(), "quick");
  for (const auto& [key, value] : quick.settings("slow")) node.set(key, value);
  node.writeConfig();
  EXPECT_EQ(reload(node, "slow").status, 200);
  ASSERT_TRUE(eventually([&] { return quick.told().size() == 1; }));
  EXPECT_THAT(hangs.told(), IsEmpty());
}

// A long-lived script that ignores SIGTERM is killed; neither the node's loop nor its stop waits for that.
TEST_F(SinkReload, ADeafStreamHoldsUpNeitherTheNodeNorItsStop) {
  const std::filesystem::path script = cluster_.folder() / "deaf-stream.sh";
  std::ofstream(script) << "#!/bin/sh\ntrap '' TERM\nwhile read -r event; do sleep 1000 & wait; done\n";
  std::filesystem::permissions(script, std::filesystem::perms::owner_all);
  TestNode& node = oneNode({{"sink.deaf.plugin", "script"},
                            {"sink.deaf.command", script.string()},
                            {"sink.deaf.mode", "stream"},
                            {"sink.deaf.kill_after", "30s"},
                            {"sink.deaf.events", "value_change"}});
  ASSERT_EQ(node.put("k", "v").status, 200);
  for (int round = 0; round < 3; ++round) {
    ASSERT_TRUE(eventually([&] { return sink(node, "deaf")->optValue<int>("under_way", 0) == 1; }));
    EXPECT_EQ(reload(node, "deaf").status, 200);
    EXPECT_EQ(node.put("other", "w").status, 200);
    EXPECT_EQ(sink(node, "deaf")->optValue<int>("delivered_total", -1), 0);
  }
  ASSERT_TRUE(eventually([&] { return sink(node, "deaf")->optValue<int>("under_way", 0) == 1; }));
  EXPECT_EQ(node.stop(), 0) << "a stop takes its time and no more";
}

// Whatever the script of a Lua sink does when it is read, it does it beside the node's loop.
TEST_F(SinkReload, ALuaFileThatRunsForLongDoesNotHoldUpTheNode) {
  const std::filesystem::path script = cluster_.folder() / "hook.lua";
  std::ofstream(script) << "function on_event(event) end\n";
  TestNode& node = oneNode({{"sink.lua.plugin", "script"},
                            {"sink.lua.mode", "lua"},
                            {"sink.lua.script", script.string()},
                            {"sink.lua.max_instructions", "1000000000"}});
  std::ofstream(script) << "while true do end\n";
  HttpAnswer answer;
  std::atomic<bool> answered{false};
  std::jthread waits([&] {
    answer = http(node.port(), {.method = "POST", .target = "/v1/sinks/lua/reload"}, 5min);
    answered = true;
  });
  int writes = 0;
  for (; !answered; ++writes) ASSERT_EQ(node.put("k", "v").status, 200);
  waits.join();
  EXPECT_EQ(answer.status, 400) << answer.body;
  EXPECT_GT(writes, 10) << "they waited for the script";
  ASSERT_TRUE(eventually([&] { return isDone(node, "lua"); })) << "the old one goes on";
}

TEST_F(SinkReload, AStopOfTheNodeMeanwhileIsInTime) {
  // Until the shell has run its trap, a SIGTERM ends it, and the reload is over before anyone sees it.
  const std::filesystem::path isDeaf = cluster_.folder() / "is-deaf";
  const Hook deaf(cluster_.folder(), "deaf",
                  "trap '' TERM\ntouch '" + isDeaf.string() + "'\nwhile :; do sleep 1; done");
  TestNode& node = oneNode(deaf.settings("slow") +
                           Settings{{"sink.slow.events", "value_change"}, {"sink.slow.kill_after", "30s"}});
  ASSERT_EQ(node.put("k", "v").status, 200);
  ASSERT_TRUE(eventually([&] { return std::filesystem::exists(isDeaf); }));
  HttpAnswer answer;
  std::atomic<bool> answered{false};
  std::jthread waits([&] {
    answer = reload(node, "slow");
    answered = true;
  });
  ASSERT_TRUE(eventually([&] { return answered || text(sink(node, "slow"), "state") != "running"; }));
  EXPECT_EQ(node.stop(), 0) << "a stop takes its time and no more";
  waits.join();
  EXPECT_THAT(answer.status, testing::AnyOf(200, 503)) << answer.body;
}

}  // namespace
}  // namespace clusterkit::test
