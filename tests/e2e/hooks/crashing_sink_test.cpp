// Sinks inside the daemon that crash it: after the second time the node runs, and the sink is failed.
#include <signal.h>

#include "e2e/hooks/unruly_sink.hpp"
#include "e2e/support/node_log.hpp"

namespace clusterkit::test {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

class CrashingSink : public UnrulySink {
 protected:
  static void awaitDeath(TestNode& node) {
    const auto code = node.process().waitExit(60s);
    ASSERT_TRUE(code.has_value()) << node.log();
    EXPECT_NE(code, 0) << "a supervisor would not start it again";
  }
  static void diesTwiceThenRuns(TestNode& node) {
    for (int death = 0; death < 2; ++death) {
      ASSERT_NO_FATAL_FAILURE(awaitDeath(node));
      node.start();
    }
    ASSERT_TRUE(eventually([&] { return node.ready() && field(node, "state") == "failed"; })) << node.log();
  }
  TestNode& failedAt(const std::string& key, const Settings& settings = {}) {
    TestNode& node = started(settings);
    EXPECT_EQ(node.put("held-" + key, "1").status, 200);
    EXPECT_TRUE(becomes(node, "under_way", "1"));
    release(key);
    diesTwiceThenRuns(node);
    return node;
  }
};

struct WayToDie {
  const char *plugin, *key, *expectedError;
  friend std::ostream& operator<<(std::ostream& out, const WayToDie& way) {
    return out << way.plugin << ' ' << way.key;
  }
};

// Under a sanitizer the daemon does not stand in for exit() and pthread_create().
constexpr WayToDie kWaysToDie[] = {
    {"unruly", "segv", "SIGSEGV"},
    {"unruly-async", "abort", "SIGABRT"},
#ifndef CLUSTERKIT_SANITIZED
    {"unruly", "overflow", "SIGSEGV"},
    {"unruly-async", "overflow", "SIGSEGV"},
    {"unruly", "exit", "by exit()"},
    {"unruly", "_exit", "by _exit()"},
    {"unruly", "thread-overflow", "SIGSEGV"},
    {"unruly-async", "thread-exit", "by exit()"},
#endif
};

class CrashingSinkWay : public CrashingSink, public testing::WithParamInterface<WayToDie> {};
INSTANTIATE_TEST_SUITE_P(, CrashingSinkWay, testing::ValuesIn(kWaysToDie));

TEST_P(CrashingSinkWay, StartsAsFailedAfterTheSecondTime) {
  TestNode& node = started({{"sink.x.plugin", GetParam().plugin}});
  node.put(GetParam().key, "1");  // the node may die before it answers
  diesTwiceThenRuns(node);
  EXPECT_THAT(field(node, "last_error"), HasSubstr(GetParam().expectedError));
  EXPECT_EQ(node.put("k", "v").status, 200);
}

TEST_F(CrashingSink, IsNamedWithItsEventAndGoesOnWhenThatIsSkipped) {
  TestNode& node = failedAt("segv");
  const std::string seq = field(node, "crashed_at");
  ASSERT_EQ(node.put("next", "1").status, 200);
  EXPECT_TRUE(
      logs(node, ContainsRegex("sink_failed sink=x [^\n]*seq=" + seq + " [^\n]*clusterkit sink skip x")));
  const Finished check = command(node, "check");
  EXPECT_EQ(check.exitCode, 1);
  EXPECT_THAT(check.output, ContainsRegex("sink x of node-1 is failed .*event " + seq +
                                          ", a value_change of 'held-segv'.*isolation = process"));
  EXPECT_EQ(order(node, "skip").status, 200);
  ASSERT_TRUE(takes("next 1\n"));
  EXPECT_THAT(letters(node), ContainsRegex("skipped by an operator.*\"seq\":" + seq));
  EXPECT_EQ(order(node, "skip").status, 409);
  EXPECT_TRUE(eventually([&] { return std::filesystem::is_empty(node.dataDir() / "sink-crashes"); }));
}

TEST_F(CrashingSink, TriesTheEventAgainWhenItIsResumed) {
  TestNode& node = failedAt("segv");
  order(node, "resume");
  diesTwiceThenRuns(node);
  EXPECT_EQ(order(node, "replay?since=" + field(node, "crashed_at")).status, 200);
  EXPECT_EQ(field(node, "state"), "running");
}

TEST_F(CrashingSink, GoesOnInAProcessOfItsOwnAfterAReload) {
  TestNode& node = failedAt("segv");
  node.set("sink.x.isolation", "process");
  node.writeConfig();
  EXPECT_EQ(command(node, "reload").exitCode, 0);
  ASSERT_EQ(node.put("next", "1").status, 200);
  EXPECT_TRUE(takes("next 1\n"));
  EXPECT_EQ(field(node, "dead_letters_total"), "1");
}

TEST_F(CrashingSink, GetsTheEventAgainWhenAReloadFindsAnotherFile) {
  TestNode& node = failedAt("segv");
  std::filesystem::remove(file_.string() + ".segv");
  EXPECT_EQ(command(node, "reload").exitCode, 0);
  EXPECT_EQ(field(node, "state"), "failed");
  std::ofstream(plugins() / "unruly.so", std::ios::app) << "mended";
  EXPECT_EQ(command(node, "reload").exitCode, 0);
  EXPECT_TRUE(becomes(node, "under_way", "1"));
}

TEST_F(CrashingSink, OfTheLeaderStartsAsFailedToo) {
  TestNode& node = failedAt("segv", {{"sink.x.scope", "leader"}});
  ASSERT_EQ(node.put("next", "1").status, 200);
  EXPECT_EQ(order(node, "skip").status, 200);
  EXPECT_TRUE(takes("next 1\n"));
}

TEST_F(CrashingSink, IsNotBlamedForTheEndsThatOthersCause) {
  TestNode& node = started({});
  ASSERT_EQ(node.put("held-a", "1").status, 200);
  for (const int signal : {SIGKILL, SIGKILL, SIGABRT, SIGABRT}) {
    ASSERT_TRUE(becomes(node, "under_way", "1"));
    node.process().signal(signal);
    awaitDeath(node);
    node.start();
  }
  release("a");
  EXPECT_TRUE(takes("a 1\n"));
  EXPECT_FALSE(std::filesystem::exists(node.dataDir() / "sink-crashes"));
}

TEST_F(CrashingSink, IsNotCreatedAThirdTimeWhenThatCrashes) {
  TestNode& node = add({{"sink.x.at", "crash"}});
  node.start();
  diesTwiceThenRuns(node);
  EXPECT_THAT(command(node, "check").output, ContainsRegex("before any event.*isolation = process"));
  node.unset("sink.x.at");
  node.writeConfig();
  EXPECT_EQ(order(node, "reload").status, 200);
  EXPECT_TRUE(becomes(node, "state", "running"));
}

}  // namespace
}  // namespace clusterkit::test
