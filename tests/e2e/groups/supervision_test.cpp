// Signals that hit the supervisor of `clusterkit work` or `clusterkit lock` together with the CLI.
#include "e2e/groups/group_story.hpp"

namespace clusterkit::test {
namespace {

class SupervisedProgram : public GroupStory, public testing::WithParamInterface<std::string> {
 protected:
  // Runs `traps` in a shell that then waits. Returns once its supervisor forwards signals.
  Process run(const std::string& traps) {
    Words words{"/usr/bin/setsid", cliPath(), "--address", startOne().address(),
                GetParam(),        "job",     "--ttl",     "1m"};
    if (GetParam() == "work") words.insert(words.end(), {"--partitions", "1"});
    words.insert(words.end(), {"--", "/bin/sh", "-c",
                               "exec 2>/dev/null; " + traps +
                                   "; trap 'echo $PPID >$DIR/supervisor' HUP; echo $$ >$DIR/program; "
                                   "while :; do sleep 0.05; done"});
    Process cli({words, fileOf("out"), {{"DIR", cluster_.folder()}}});
    EXPECT_TRUE(writes("program", 1));
    cli.signal(SIGHUP);
    EXPECT_TRUE(writes("supervisor", 1));
    return cli;
  }
  void send(const std::string& name, int signal) const { ::kill(std::stoi(outputOf(name)), signal); }
  // Starts a child through `launcher` while the CLI is frozen, so that no kill switch is armed for it.
  void expectNewChildToDieWithCliAndSupervisor(const std::string& launcher) {
    Process cli = run("trap '" + launcher + R"( flock $DIR/lock sh -c "echo begun; exec sleep 60" &' USR1)");
    cli.freeze();
    send("program", SIGUSR1);
    ASSERT_TRUE(says("out", "begun"));
    send("supervisor", SIGKILL);
    cli.kill9();
    EXPECT_EQ(runToEnd({"/bin/sh", "-c", "flock -w 20 $0 true", fileOf("lock")}).exitCode, 0);
  }
};

TEST_P(SupervisedProgram, LosesANewChildInAnotherSessionWhenCliAndSupervisorAreKilled) {
  expectNewChildToDieWithCliAndSupervisor("setsid");
}

TEST_P(SupervisedProgram, LosesANewChildWithoutEnvironmentWhenCliAndSupervisorAreKilled) {
  expectNewChildToDieWithCliAndSupervisor("env -i setsid");
}

TEST_P(SupervisedProgram, GetsOneSigtermWhenAServiceManagerSignalsEveryProcess) {
  Process cli = run("trap 'echo term' TERM; trap 'echo usr1' USR1; trap exit USR2");
  send("supervisor", SIGTERM);
  send("program", SIGTERM);
  ASSERT_TRUE(says("out", "term"));
  cli.signal(SIGTERM);
  cli.signal(SIGUSR1);  // Once this has made its round trip, the CLI has handled SIGTERM.
  ASSERT_TRUE(says("out", "usr1"));
  cli.signal(SIGUSR2);
  ASSERT_TRUE(cli.waitExit(30s));
  EXPECT_EQ(outputOf("out"), "term\nusr1\n");
}

TEST_P(SupervisedProgram, GetsSigtermWhenAnotherProcessSignalsOnlyCliAndSupervisor) {
  Process cli = run("trap 'echo term; exit' TERM");
  runToEnd({"/bin/sh", "-c", "kill $0 $1", outputOf("supervisor"), std::to_string(cli.pid())});
  EXPECT_TRUE(says("out", "term"));
}

INSTANTIATE_TEST_SUITE_P(Commands, SupervisedProgram, testing::Values("work", "lock"));

}  // namespace
}  // namespace clusterkit::test
