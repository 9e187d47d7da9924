// Sinks with isolation = process: they work as inside the node, and what goes wrong costs the sink alone.
#include <signal.h>

#include <fstream>
#include <set>
#include <vector>

#include "e2e/hooks/unruly_sink.hpp"
#include "e2e/support/node_log.hpp"

namespace clusterkit::test {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;
using testing::Not;

const Settings kIsolated{{"sink.x.isolation", "process"}};

// The result is empty if the process has ended, even between the open and the read.
std::string ofProcess(const std::string& pid, const std::string& file) try {
  return readFile("/proc/" + pid + "/" + file);
} catch (const std::ios_base::failure&) {
  return {};
}

// A zombie that init has yet to wait for runs no more.
bool isAlive(const std::string& pid) {
  const std::string stat = ofProcess(pid, "stat");
  return !stat.empty() && stat.find(") Z ") == std::string::npos;
}

std::string parentOf(const std::string& pid) {
  const std::string status = ofProcess(pid, "status");
  return std::to_string(std::stoi(status.substr(status.find("PPid:") + 5)));
}

std::set<std::string> socketsAndLocksOf(const std::string& pid) {
  std::set<std::string> found;
  std::error_code closed;
  for (const auto& entry : std::filesystem::directory_iterator("/proc/" + pid + "/fd")) {
    const std::string target = std::filesystem::read_symlink(entry, closed);
    if (target.starts_with("socket:") || target.ends_with("/lock")) found.insert(target);
  }
  return found;
}

class IsolatedSink : public UnrulySink {
 protected:
  std::string leaveOrphan(const TestNode& node) {
    std::filesystem::resize_file(file_, 0);
    EXPECT_EQ(node.put("orphan", "1").status, 200);
    EXPECT_TRUE(takes("orphan=") && takes("orphan 1\n") && becomes(node, "lag", "0"));
    return std::to_string(std::stoi(taken().substr(taken().find("orphan=") + 7)));
  }
};

class IsolatedKind : public UnrulySink, public testing::WithParamInterface<const char*> {};
INSTANTIATE_TEST_SUITE_P(, IsolatedKind, testing::Values("unruly", "unruly-async"));

TEST_P(IsolatedKind, DeliversLogsMeasuresAndStopsAsInsideTheNode) {
  TestNode& node = started(kIsolated + Settings{{"sink.x.plugin", GetParam()}});
  ASSERT_EQ(node.put("print", "1").status, 200);
  ASSERT_TRUE(becomes(node, "delivered_total", "1"));
  EXPECT_EQ(taken(), "print 1\n");
  EXPECT_TRUE(logs(node, ContainsRegex("unruly_took .*\\(x\\)\" key=print")));
  EXPECT_TRUE(eventually([&] { return node.log().find("printed by the plugin") != std::string::npos; }));
  EXPECT_THAT(node.get("/metrics").body,
              ContainsRegex("clusterkit_sink[a-z_]*_taken_total[^\n]*instance=\"x\"[^\n]* 1\n"));
  EXPECT_THAT(ofProcess(std::to_string(node.process().pid()), "maps"), Not(HasSubstr("unruly")));
  EXPECT_THAT(command(node, "plugins").output,
              ContainsRegex("sink +unruly[a-z-]* +1.2.3 +running +/.*\\.so +x\n"));

  ASSERT_EQ(node.put("later", "1").status, 200);
  ASSERT_TRUE(becomes(node, "last_error", "not now"));
  EXPECT_EQ(node.stop(), 0);
  EXPECT_THAT(node.log(), Not(HasSubstr("attempt=2"))) << "it has asked for an hour";
  EXPECT_EQ(taken(), "print 1\nended in order\n");
}

TEST_P(IsolatedKind, GetsTheEventAgainAfterACrash) {
  TestNode& node = started(kIsolated + Settings{{"sink.x.plugin", GetParam()}});
  ASSERT_EQ(node.put("once", "1").status, 200);
  ASSERT_TRUE(becomes(node, "delivered_total", "1"));
  EXPECT_EQ(taken(), "once 2\n");
  EXPECT_EQ(field(node, "restarts_total"), "1");
  EXPECT_THAT(node.get("/metrics").body, HasSubstr("clusterkit_sink_restarts_total{sink=\"x\"} 1\n"));
}

TEST_F(IsolatedSink, GivesAnEventUpAfterThreeDeathsWithGrowingPauses) {
  TestNode& node = started(kIsolated);
  for (const char* key : {"segv", "next"}) ASSERT_EQ(node.put(key, "1").status, 200);
  ASSERT_TRUE(takes("next 1\n"));
  EXPECT_THAT(letters(node), ContainsRegex("\"attempts\":3.*3 times at this event.*\"key\":\"segv\""));
  EXPECT_TRUE(logs(node, ContainsRegex("restart_in_ms=10.*restart_in_ms=20.*restart_in_ms=40")));
}

TEST_F(IsolatedSink, ReportsHowItsProcessHasEnded) {
  TestNode& node = started(kIsolated + Settings{{"sink.x.max_attempts", "1"},
                                                {"sink.x.isolation_memory", "128MiB"},
                                                {"sink.x.isolation_files", "64"}});
  const std::pair<const char*, const char*> ends[] = {
      {"abort", "SIGABRT"},         {"exit", "exit code 0"},      {"thread-_exit", "exit code 0"},
      {"leak", "isolation_memory"}, {"files", "isolation_files"}, {"garbage", "garbage"},
      {"close", "its process has"}};
  int given = 0;
  for (const auto& [key, reason] : ends) {
    ASSERT_EQ(node.put(key, "1").status, 200);
    ASSERT_TRUE(becomes(node, "dead_letters_total", std::to_string(++given))) << key;
    EXPECT_THAT(field(node, "last_exit"), HasSubstr(reason)) << key;
  }
  ASSERT_EQ(node.put("next", "1").status, 200);
  EXPECT_TRUE(takes("next 1\n"));
  EXPECT_THAT(runToEnd({cliPath(), "--address", node.address(), "check"}).output,
              HasSubstr("keeps crashing"));
}

TEST_F(IsolatedSink, IsKilledWhenItHangs) {
  TestNode& node = started(kIsolated + Settings{{"sink.x.timeout", "100ms"}, {"sink.x.max_attempts", "1"}});
  const std::string pid = field(node, "pid");
  ASSERT_EQ(node.put("hang", "1").status, 200);
  ASSERT_TRUE(becomes(node, "dead_letters_total", "1"));
  EXPECT_THAT(field(node, "last_exit"), HasSubstr("hangs"));
  EXPECT_EQ(field(node, "recent_restarts"), "(missing)") << "a timeout is not a crash";
  EXPECT_FALSE(isAlive(pid));
}

TEST_F(IsolatedSink, GivesAScriptItsTimeBetweenSigtermAndSigkill) {
  const auto script = cluster_.folder() / "stubborn";
  std::ofstream(script) << "#!/bin/sh\ntrap '' TERM\nexec sleep 100\n";
  std::filesystem::permissions(script, std::filesystem::perms::owner_all);
  TestNode& node = cluster_.addStarted(kIsolated + Settings{{"sink.x.plugin", "script"},
                                                            {"sink.x.command", script.string()},
                                                            {"sink.x.timeout", "100ms"},
                                                            {"sink.x.kill_after", "3s"},
                                                            {"sink.x.backoff", "1m"},
                                                            {"sink.x.max_backoff", "1m"}});
  ASSERT_TRUE(becomes(node, "retries_total", "1"));
  EXPECT_EQ(field(node, "restarts_total"), "0");
}

TEST_F(IsolatedSink, DelaysNoStopWhileItHangsInAReload) {
  TestNode& node = started(kIsolated);
  node.set("sink.x.at", "hang");
  node.writeConfig();
  node.process().signal(SIGHUP);
  ASSERT_TRUE(takes("hangs\n"));
  EXPECT_EQ(node.stop(), 0) << node.log();
}

TEST_F(IsolatedSink, GivesUpNoInnocentEventThatWasUnderWayBesideTheGuiltyOne) {
  TestNode& node = started(kIsolated + Settings{{"sink.x.concurrency", "4"}, {"sink.x.max_attempts", "1"}});
  for (const char* key : {"held-a", "held-segv", "held-b"}) ASSERT_EQ(node.put(key, "1").status, 200);
  ASSERT_TRUE(becomes(node, "under_way", "3"));
  release("segv");
  ASSERT_TRUE(becomes(node, "restarts_total", "1"));
  release("a");
  release("b");
  ASSERT_TRUE(becomes(node, "lag", "0"));
  EXPECT_EQ(taken(), "a 1\nb 1\n");
  EXPECT_EQ(field(node, "dead_letters_total"), "1");
  for (const char* key : {"held-c", "held-d"}) ASSERT_EQ(node.put(key, "1").status, 200);
  EXPECT_TRUE(becomes(node, "under_way", "2")) << "it is concurrent again";
}

TEST_F(IsolatedSink, FillsNoLogWithWhatItPrints) {
  TestNode& node = started(kIsolated);
  ASSERT_EQ(node.put("flood", "1").status, 200);
  ASSERT_TRUE(takes("flood 1"));
  EXPECT_EQ(node.stop(), 0);
  EXPECT_TRUE(logs(node, HasSubstr("sink_output_dropped")));
  EXPECT_EQ(node.log().find('\x1b'), std::string::npos);
  EXPECT_LT(node.log().size(), 1'000'000U);
}

TEST_F(IsolatedSink, GetsItsSecretAndNothingElseOfTheNode) {
  TestNode& node = add(kIsolated + Settings{{"sink.x.secret", "${env:THE_SECRET}"}});
  node.setEnvironment({{"THE_SECRET", "open-sesame"}, {"HARMLESS", "visible"}});
  node.start();
  ASSERT_TRUE(becomes(node, "state", "running"));
  EXPECT_EQ(taken(), "secret=open-sesame\n");
  const std::string worker = field(node, "pid");
  const auto ofNode = socketsAndLocksOf(std::to_string(node.process().pid()));
  for (const std::string& pid : {worker, parentOf(worker)}) {
    EXPECT_THAT(ofProcess(pid, "cmdline") + ofProcess(pid, "environ"), Not(HasSubstr("open-sesame")));
    EXPECT_THAT(ofProcess(pid, "environ"), HasSubstr("HARMLESS=visible"));
    for (const std::string& held : socketsAndLocksOf(pid)) EXPECT_FALSE(ofNode.contains(held)) << held;
  }
}

TEST_F(IsolatedSink, LeavesNoProcessBehindWhenItOrItsNodeIsKilled) {
  TestNode& node = started(kIsolated);
  std::string orphan = leaveOrphan(node), worker = field(node, "pid"), guard = parentOf(worker);
  ::kill(std::stoi(worker), SIGKILL);
  ASSERT_TRUE(becomes(node, "restarts_total", "1") && becomes(node, "state", "running"));
  for (const std::string& pid : {orphan, worker, guard})
    EXPECT_EQ(ofProcess(pid, "stat"), "") << "not even a zombie";

  worker = field(node, "pid");
  ::kill(std::stoi(parentOf(worker)), SIGKILL);
  ASSERT_TRUE(becomes(node, "restarts_total", "2") && becomes(node, "state", "running"));
  EXPECT_TRUE(eventually([&] { return !isAlive(worker); }));

  orphan = leaveOrphan(node);
  worker = field(node, "pid");
  guard = parentOf(worker);
  ASSERT_EQ(node.put("hang", "1").status, 200);
  ASSERT_TRUE(becomes(node, "under_way", "1"));
  node.kill9();
  EXPECT_TRUE(eventually([&] { return !isAlive(orphan) && !isAlive(worker) && !isAlive(guard); }));
}

TEST_F(IsolatedSink, TakesItsGrandchildrenAlongWhenItIsKilled) {
  TestNode& node = started(kIsolated);
  ASSERT_EQ(node.put("family", "1").status, 200);
  ASSERT_TRUE(takes("generation3=") && takes("family 1\n") && becomes(node, "lag", "0"));
  const std::string lines = taken();
  std::vector<std::string> family;
  for (const std::string name : {"generation1=", "generation2=", "generation3="})
    family.push_back(std::to_string(std::stoi(lines.substr(lines.find(name) + name.size()))));
  ASSERT_EQ(parentOf(parentOf(family.back())), family.front());
  ::kill(std::stoi(field(node, "pid")), SIGKILL);
  ASSERT_TRUE(becomes(node, "restarts_total", "1") && becomes(node, "state", "running"));
  for (const std::string& pid : family) EXPECT_FALSE(isAlive(pid)) << pid;
}

TEST_F(IsolatedSink, ThatCrashesWhileItIsLoadedKeepsNoNodeFromStarting) {
  TestNode& node = add(kIsolated);
  node.setEnvironment({{"UNRULY_CRASH_AT_LOAD", "1"}});
  node.start();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  ASSERT_EQ(node.put("waits", "1").status, 200);
  ASSERT_TRUE(becomes(node, "state", "restarting"));
  EXPECT_THAT(command(node, "check").output, HasSubstr("sink x of node-1 is restarting"));
  EXPECT_THAT(node.get("/metrics").body, HasSubstr("clusterkit_sink_down{sink=\"x\"} 1\n"));
  EXPECT_EQ(command(node, "reload").exitCode, 0) << "its section is unchanged";
  node.set("sink.x.at", "probe");
  node.writeConfig();
  EXPECT_THAT(command(node, "reload").output, HasSubstr("its process has ended"));
  EXPECT_EQ(field(node, "dead_letters_total"), "0");
  EXPECT_EQ(node.stop(), 0);
}

TEST_F(IsolatedSink, IsCheckedAsInsideTheNode) {
  TestNode& node = add(kIsolated);
  EXPECT_EQ(node.checkConfig().exitCode, 0);
  const auto refused = [&](const std::string& key, const std::string& value, int code,
                           const std::string& says) {
    node.set(key, value);
    const Finished check = node.checkConfig();
    EXPECT_EQ(check.exitCode, code) << check.output;
    EXPECT_THAT(check.output, HasSubstr(says));
    node.unset(key);
  };
  refused("sink.x.at", "will", 2, "allowed: one of ease");
  refused("sink.x.pth", "x", 2, "did you mean 'path'");
  refused("sink.x.at", "refuse", 2, "[sink.x] it will not");
  refused("sink.x.at", "crash", 3, "its process has ended");
  node.unset("sink.x.isolation");
  refused("sink.x.isolation_memory", "1GiB", 2, "only with isolation = process");
}

TEST_F(IsolatedSink, ThatIsRefusedAtAReloadLeavesTheOldOneRunning) {
  TestNode& node = started(kIsolated + Settings{{"sink.x.plugin", "unruly-async"}});
  const std::string pid = field(node, "pid");
  for (const auto& [at, says] : Settings{{"probe", "nobody listens"}, {"crash", "its process has ended"}}) {
    node.set("sink.x.at", at);
    node.writeConfig();
    const HttpAnswer response = order(node, "reload");
    EXPECT_EQ(response.status, 400);
    EXPECT_THAT(response.body, HasSubstr(says));
  }
  EXPECT_EQ(field(node, "pid"), pid);
  node.unset("sink.x.at");
  node.writeConfig();
  EXPECT_EQ(order(node, "reload").status, 200);
  ASSERT_EQ(node.put("next", "1").status, 200);
  EXPECT_TRUE(takes("next 1\n"));
  EXPECT_TRUE(eventually([&] { return !isAlive(pid); }));
}

TEST_F(IsolatedSink, RestartsWithTheCheckedFileWhenAnotherTakesItsPlace) {
  TestNode& node = started(kIsolated);
  std::ofstream(plugins() / "unruly.so") << "no plugin";
  ASSERT_EQ(node.put("once", "1").status, 200);
  EXPECT_TRUE(takes("once 2\n"));
}

TEST_F(IsolatedSink, IsCancelledByAStopAndGetsTheEventAgain) {
  TestNode& node = started(kIsolated);
  ASSERT_EQ(node.put("held-a", "1").status, 200);
  ASSERT_TRUE(becomes(node, "under_way", "1"));
  EXPECT_EQ(node.stop(), 0);
  release("a");
  node.start();
  EXPECT_TRUE(takes("a 1\n"));
  ASSERT_EQ(node.put("hang", "1").status, 200);
  ASSERT_TRUE(becomes(node, "under_way", "1"));
  const std::string pid = field(node, "pid");
  EXPECT_EQ(node.stop(), 0);
  EXPECT_FALSE(isAlive(pid));
}

}  // namespace
}  // namespace clusterkit::test
