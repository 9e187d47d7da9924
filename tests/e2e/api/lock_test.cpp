// `clusterkit lock` on a real cluster: one program at a time, whoever dies.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>

#include "e2e/support/test_cluster.hpp"

namespace clusterkit::test {
namespace {

using testing::HasSubstr;

class LockCommand : public testing::Test {
 protected:
  // Runs `script` in a shell under the lock "job". Its standard output and error go to the file `name`.
  Process lock(const TestNode& asked, const std::string& name, const std::string& script,
               const std::string& ttl = "15s") {
    return Process({.arguments = {cliPath(), "--address", asked.address(), "lock", "job", "--ttl", ttl, "--",
                                  "/bin/sh", "-c", script},
                    .output = fileOf(name),
                    .environment = {{"DONE", fileOf("done")}}});
  }
  std::filesystem::path fileOf(const std::string& name) const { return cluster_.folder() / name; }
  std::string outputOf(const std::string& name) const { return readFile(fileOf(name)); }
  // The fencing number that the script has written; 0: it has not begun.
  std::uint64_t numberIn(const std::string& name) const {
    const std::string text = outputOf(name);
    return text.ends_with('\n') ? std::stoull(text) : 0;
  }

  TestCluster cluster_;
};

constexpr const char* kWork = "echo $CLUSTERKIT_LOCK_INDEX; until [ -e $DONE ]; do sleep 0.05; done; exit 7";

TEST_F(LockCommand, KeepsItsLockWhenTheLeaderDies) {
  cluster_.startThree();
  TestNode& leader = cluster_.leader();
  Process first = lock(leader, "first", kWork, "5s");
  ASSERT_TRUE(eventually([&] { return numberIn("first") > 0; })) << outputOf("first");
  const auto held = std::chrono::steady_clock::now();
  leader.kill9();
  Process second = lock(*cluster_.running().front(), "second", "echo $CLUSTERKIT_LOCK_INDEX");
  // Without renewals it would be lost by then.
  ASSERT_TRUE(eventually([&] { return !first.running() || std::chrono::steady_clock::now() > held + 6s; }));
  EXPECT_TRUE(first.running()) << outputOf("first");
  EXPECT_EQ(outputOf("second"), "");
  std::filesystem::create_directory(fileOf("done"));
  EXPECT_EQ(first.waitExit(30s), 7) << outputOf("first");
  EXPECT_EQ(second.waitExit(30s), 0) << outputOf("second");
  EXPECT_GT(numberIn("second"), numberIn("first"));
}

TEST_F(LockCommand, WaitsForAClusterThatHasNoMajority) {
  cluster_.startThree();
  const auto nodes = cluster_.running();
  nodes[1]->kill9();
  nodes[2]->kill9();
  Process waiter = lock(*nodes[0], "waiter", "true");
  ASSERT_TRUE(eventually([&] { return !outputOf("waiter").empty(); }, 60s));
  EXPECT_THAT(outputOf("waiter"), HasSubstr("still waiting for the lock 'job'"));
  nodes[1]->start();
  EXPECT_EQ(waiter.waitExit(90s), 0) << outputOf("waiter");
}

TEST_F(LockCommand, EndsItsWaitAndItsSessionBeforeASignalEndsIt) {
  TestNode& node = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  Process holder = lock(node, "holder", kWork, "1h");
  ASSERT_TRUE(eventually([&] { return numberIn("holder") > 0; })) << outputOf("holder");
  Process waiter = lock(node, "waiter", "echo runs", "1h");
  ASSERT_TRUE(
      eventually([&] { return node.get("/metrics").body.contains("\nclusterkit_http_watchers 1\n"); }));
  waiter.signal(SIGTERM);
  EXPECT_EQ(waiter.waitExit(30s), 128 + SIGTERM);
  EXPECT_EQ(outputOf("waiter"), "");
  EXPECT_TRUE(eventually([&] { return node.json("/v1/sessions")->getArray("sessions")->size() == 1; }));
  std::filesystem::create_directory(fileOf("done"));
  EXPECT_EQ(holder.waitExit(30s), 7);
  EXPECT_EQ(lock(node, "next", "true").waitExit(30s), 0) << outputOf("next");
}

TEST_F(LockCommand, EndsACommandThatHasLostItsLockBeforeAnotherOneHasIt) {
  TestNode& node = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  // It does not care for SIGTERM, and writes down when it still runs.
  const std::string stubborn =
      "trap '' TERM; echo begun; while :; do date +%s%N >$DONE.new; mv $DONE.new $DONE; done";
  Process first = lock(node, "first", stubborn, "3s");
  ASSERT_TRUE(eventually([&] { return outputOf("first") == "begun\n"; })) << outputOf("first");
  const std::string session = node.get("/v1/kv/job").headers["x-clusterkit-lock-session"];
  const Finished ended = runToEnd({cliPath(), "--address", node.address(), "session", "end", session});
  ASSERT_EQ(ended.exitCode, 0) << ended.output;
  Process second = lock(node, "second", "date +%s%N");
  EXPECT_EQ(first.waitExit(30s), 128 + SIGKILL) << outputOf("first");
  EXPECT_THAT(outputOf("first"), HasSubstr("the lock 'job' is lost"));
  ASSERT_EQ(second.waitExit(30s), 0) << outputOf("second");
  EXPECT_GT(std::stoull(outputOf("second")), std::stoull(readFile(fileOf("done"))));
}

TEST_F(LockCommand, KilledItLeavesNothingOfItsCommandBehind) {
  TestNode& node = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  // timeout(1) makes a process group of its own.
  Process holder = lock(node, "holder", "timeout 1000 sh -c 'echo $$; exec sleep 1000'; true");
  ASSERT_TRUE(eventually([&] { return numberIn("holder") > 0; })) << outputOf("holder");
  const auto child = static_cast<pid_t>(numberIn("holder"));
  ASSERT_EQ(::kill(child, 0), 0);
  holder.signal(SIGKILL);
  EXPECT_TRUE(eventually([&] { return ::kill(child, 0) != 0; }));
}

// As `su -c` does it, with a child that takes longer to end than its parent.
TEST_F(LockCommand, AProcessInASessionOfItsOwnIsPartOfTheCommand) {
  TestNode& node = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  Process holder = lock(node, "holder", "setsid -fw sh -c \"trap '' TERM; \"'" + std::string(kWork) + "'");
  ASSERT_TRUE(eventually([&] { return numberIn("holder") > 0; })) << outputOf("holder");
  holder.signal(SIGTERM);
  EXPECT_EQ(runToEnd({cliPath(), "--address", node.address(), "lock", "job", "--wait", "300ms", "--", "true"})
                .exitCode,
            124);
  std::filesystem::create_directory(fileOf("done"));
  EXPECT_EQ(holder.waitExit(30s), 128 + SIGTERM);
}

TEST_F(LockCommand, ADaemonOutlivesTheLock) {
  TestNode& node = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  Process holder = lock(node, "holder", "setsid -f sh -c 'echo $$; exec sleep 100'");
  EXPECT_EQ(holder.waitExit(30s), 0);
  ASSERT_TRUE(eventually([&] { return numberIn("holder") > 0; })) << outputOf("holder");
  EXPECT_EQ(::kill(static_cast<pid_t>(numberIn("holder")), SIGKILL), 0);
}

TEST_F(LockCommand, EndsItsCommandBeforeItReleasesWhenTheSupervisorIsKilled) {
  TestNode& node = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  Process holder = lock(node, "holder", "sleep 100 & echo $! >$DONE; kill -9 $PPID; wait");
  EXPECT_EQ(holder.waitExit(30s), 128 + SIGKILL) << outputOf("holder");
  ASSERT_GT(numberIn("done"), 0U);
  EXPECT_NE(::kill(static_cast<pid_t>(numberIn("done")), 0), 0);
}

TEST_F(LockCommand, ItsCommandEndsInTimeWhileItIsPausedItself) {
  TestNode& node = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  Process first = lock(node, "first", "echo $$ >$DONE; exec sleep 100", "2s");
  ASSERT_TRUE(eventually([&] { return numberIn("done") > 0; })) << outputOf("first");
  first.signal(SIGSTOP);
  Process second = lock(node, "second", "! kill -0 $(cat $DONE)");
  EXPECT_EQ(second.waitExit(30s), 0) << outputOf("second");
  first.signal(SIGCONT);
  EXPECT_EQ(first.waitExit(30s), 128 + SIGKILL);
  EXPECT_THAT(outputOf("first"), HasSubstr("the command is killed"));
}

// As under cron or systemd, where the caller leads its session.
TEST_F(LockCommand, HangsUpOnNobodyWhenAnotherProcessOfItsCallerIsStopped) {
  TestNode& node = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  const std::string caller =
      "trap 'echo hung up' HUP; sleep 100 & other=$!; kill -STOP $other;"
      "until grep -q stopped /proc/$other/status; do :; done;" +
      cliPath() + " --address " + node.address() +
      " lock job -- sh -c 'until grep -q ck-supervisor /proc/$PPID/comm; do :; done';"
      "grep State /proc/$other/status; kill -KILL $other";
  EXPECT_EQ(runToEnd({"/usr/bin/setsid", "--wait", "/bin/sh", "-c", caller}).output, "State:\tT (stopped)\n");
}

TEST_F(LockCommand, PassesOnNoSignalThatHasReachedItsWholeGroup) {
  TestNode& node = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  const std::string counts =
      "trap 'echo one' USR1; trap 'echo last; exit' TERM; trap 'echo >$DONE' HUP; echo begun; while :; do :; "
      "done";
  Process holder({.arguments = {"/usr/bin/setsid", cliPath(), "--address", node.address(), "lock", "job",
                                "--", "/bin/sh", "-c", counts},
                  .output = fileOf("holder"),
                  .environment = {{"DONE", fileOf("done")}}});
  ASSERT_TRUE(eventually([&] { return outputOf("holder") == "begun\n"; })) << outputOf("holder");
  holder.signal(SIGHUP);  // it has been passed on, so the start is over
  ASSERT_TRUE(eventually([&] { return !outputOf("done").empty(); }));
  holder.freeze();  // or the two signals could become one
  ASSERT_EQ(::kill(-holder.pid(), SIGUSR1), 0);
  ASSERT_TRUE(eventually([&] { return outputOf("holder") == "begun\none\n"; })) << outputOf("holder");
  holder.signal(SIGCONT);
  holder.signal(SIGTERM);
  ASSERT_TRUE(holder.waitExit(30s));
  EXPECT_EQ(outputOf("holder"), "begun\none\nlast\n");
}

TEST_F(LockCommand, CtrlCReachesAProcessInAGroupOfItsOwn) {
  TestNode& node = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  const std::string session = "exec " + cliPath() + " --address " + node.address() +
                              " lock job -- timeout 100 sh -c 'echo $$ >$DONE; exec sleep 100'";
  const std::string typist =
      R"(for i in $(seq 600); do [ -s $DONE ] && break; sleep 0.05; done; printf '\003')";
  const Finished ran = runToEnd({"/bin/sh", "-c", "(" + typist + ") | script -qec \"$0\" /dev/null", session},
                                40s, {{"DONE", fileOf("done")}, {"SHELL", "/bin/sh"}});
  EXPECT_EQ(ran.exitCode, 128 + SIGINT) << ran.output;
}

TEST_F(LockCommand, SaysWhyACommandDoesNotRun) {
  TestNode& node = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  const auto run = [&](std::vector<std::string> words) {
    words.insert(words.begin(), {cliPath(), "--address", node.address(), "lock"});
    return runToEnd(words);
  };
  const Finished missing = run({"job", "--", "no-such-program"});
  EXPECT_EQ(missing.exitCode, 127);
  EXPECT_THAT(missing.output, HasSubstr("'no-such-program' cannot be started: No such file or directory"));
  EXPECT_EQ(run({"job", "--ttl", "soon", "--", "true"}).exitCode, 2);
  EXPECT_EQ(run({"job", "true", "--"}).exitCode, 2);
  EXPECT_THAT(run({"job", "--tll", "5s", "--", "true"}).output, HasSubstr("did you mean --ttl? usage:"));
  EXPECT_EQ(run({"--ttl", "5s", "job", "--", "true"}).exitCode, 0);
  EXPECT_EQ(run({"job", "--", "/bin/echo", "--json"}).output, "--json\n") << "what follows is the command's";
  Process holder = lock(node, "holder", kWork);
  ASSERT_TRUE(eventually([&] { return numberIn("holder") > 0; })) << outputOf("holder");
  const Finished late = run({"job", "--wait", "0s", "--", "true"});
  EXPECT_EQ(late.exitCode, 124);
  EXPECT_THAT(late.output, HasSubstr("the lock 'job' is held by somebody else"));
  holder.signal(SIGTERM);
  EXPECT_EQ(holder.waitExit(30s), 128 + SIGTERM) << "signals reach the command";
}

TEST_F(LockCommand, HoldsTheLockUntilTheLastProcessOfTheCommandHasEnded) {
  TestNode& node = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  Process holder = lock(node, "holder", "(trap '' TERM; " + std::string(kWork) + ") & wait");
  ASSERT_TRUE(eventually([&] { return numberIn("holder") > 0; })) << outputOf("holder");
  holder.signal(SIGTERM);
  EXPECT_EQ(runToEnd({cliPath(), "--address", node.address(), "lock", "job", "--wait", "300ms", "--", "true"})
                .exitCode,
            124);
  std::filesystem::create_directory(fileOf("done"));
  EXPECT_EQ(holder.waitExit(30s), 128 + SIGTERM);
}

TEST_F(LockCommand, AtATerminalTheCommandReadsFromItAndLeavesNothingBehind) {
  TestNode& node = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  const std::string command = cliPath() + " --address " + node.address() + " lock job -- sh -c ";
  // script(1) creates the terminal. The second clusterkit replaces the shell, and its command kills it.
  const std::string session = command + "'read a; echo got $a'; read b; echo then $b; exec " + command +
                              "'trap \"\" HUP; sleep 100 & echo $! >$DONE; read c; kill -9 $0; wait' $$";
  const Finished ran =
      runToEnd({"/bin/sh", "-c", R"(printf 'one\ntwo\nthree\n' | script -qc "$0" /dev/null)", session}, 30s,
               {{"DONE", fileOf("done")}, {"SHELL", "/bin/sh"}});
  EXPECT_THAT(ran.output, HasSubstr("got one\r\nthen two"));
  ASSERT_GT(numberIn("done"), 0U);
  EXPECT_TRUE(eventually([&] { return ::kill(static_cast<pid_t>(numberIn("done")), 0) != 0; }));
}

TEST_F(LockCommand, IsNotMisledByWhatItInherits) {
  TestNode& node = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  const Finished ran =
      runToEnd({"/usr/bin/env", "--ignore-signal=CHLD", "CLUSTERKIT_LOCK_INDEX=0", cliPath(), "--address",
                node.address(), "lock", "job", "--", "sh", "-c", "[ $CLUSTERKIT_LOCK_INDEX -gt 0 ]"});
  EXPECT_EQ(ran.exitCode, 0) << ran.output;
}

TEST_F(LockCommand, FailsWhenTheLockWasLostJustBeforeTheEnd) {
  TestNode& node = cluster_.addStarted();
  ASSERT_TRUE(eventually([&] { return node.ready(); }));
  Process holder = lock(node, "holder", cliPath() + " --address " + node.address() + " kv delete job", "1h");
  EXPECT_EQ(holder.waitExit(30s), 1);
  EXPECT_THAT(outputOf("holder"), HasSubstr("the lock 'job' was lost while the command ran"));
}

}  // namespace
}  // namespace clusterkit::test
