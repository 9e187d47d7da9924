// `clusterkit work` on a real node: one command for each partition, whoever joins, leaves or dies.
#include <fstream>

#include "e2e/groups/group_story.hpp"

namespace clusterkit::test {
namespace {

using testing::HasSubstr;
using testing::Not;
using WorkCommand = GroupStory;

TEST_F(WorkCommand, SpreadsPartitionsAtAJoinAndHandsThemOverAtAGracefulLeave) {
  const TestNode& node = startOne();
  Process first = work(node, "first", {"--partitions", "6", "--id", "a", "--ttl", "1m"});
  ASSERT_TRUE(writes("first", 6)) << outputOf("first");
  EXPECT_THAT(outputOf("first"), HasSubstr("mail a partition-5 " + holders(node)["partition-5"].substr(2)));
  Process second = work(node, "second", {"--id", "b", "--weight", "2", "--advertise", "b.example:9000"});
  ASSERT_TRUE(spreads(node, {{"a", 2}, {"b", 4}}) && writes("second", 4)) << outputOf("second");
  EXPECT_THAT(node.get("/v1/groups/mail").body, HasSubstr("b.example:9000"));
  first.signal(SIGTERM);
  EXPECT_EQ(first.waitExit(30s), 0);
  EXPECT_THAT(node.get("/v1/groups/mail").body, HasSubstr(R"("worker_count":1)"));
  EXPECT_TRUE(writes("second", 6));
  second.signal(SIGINT);
  EXPECT_EQ(second.waitExit(30s), 0);
  EXPECT_EQ(linesOf("first") + linesOf("second"), 12) << outputOf("first") << outputOf("second");
}

TEST_F(WorkCommand, KilledItLeavesNoCommandAndASecondProcessWithItsIdGoesOn) {
  const TestNode& node = startOne();
  Process first = work(node, "first", {"--partitions", "3", "--id", "a", "--ttl", "2s"});
  ASSERT_TRUE(writes("first", 3)) << outputOf("first");
  Process second = work(node, "second", {"--id", "a"});
  ASSERT_TRUE(says("second", "(worker_runs)"));
  first.kill9();
  ASSERT_TRUE(writes("second", 4));
  EXPECT_THAT(outputOf("second"), Not(HasSubstr("TWO HOLDERS")));
}

TEST_F(WorkCommand, ItsCommandEndsInTimeWhileItIsPausedAndItsFencedWriteIsRefused) {
  const TestNode& node = startOne();
  const std::string script =
      std::string("$CLI kv put checkpoint $CLUSTERKIT_WORKER --epoch $CLUSTERKIT_EPOCH >/dev/null; ") +
      kAlone;
  Process first = work(node, "first", {"--partitions", "1", "--id", "a", "--ttl", "2s"}, script);
  ASSERT_TRUE(says("first", "mail a")) << outputOf("first");
  const std::string epoch = holders(node)["partition-0"].substr(2);
  first.freeze();
  Process second = work(node, "second", {"--id", "b"}, script);
  ASSERT_TRUE(says("second", "mail b"));
  EXPECT_THAT(outputOf("second"), Not(HasSubstr("TWO HOLDERS")));
  const Finished late = runToEnd({cliPath(), "--address", node.address(), "kv", "put", "checkpoint", "late",
                                  "--group", "mail", "--partition", "partition-0", "--epoch", epoch});
  EXPECT_THAT(late.output, HasSubstr("(fenced)"));
  EXPECT_EQ(node.value("checkpoint"), "b");
  first.signal(SIGCONT);
  second.signal(SIGTERM);
  EXPECT_TRUE(spreads(node, {{"a", 1}})) << "it has joined again";
}

TEST_F(WorkCommand, EndsItsCommandWhileNoNodeRespondsAndStartsItAgainLater) {
  TestNode& node = startOne();
  Process worker =
      work(node, "out", {"--partitions", "1", "--ttl", "2s"}, "trap '' TERM; echo $$; exec sleep 1000");
  ASSERT_TRUE(writes("out", 1));
  node.process().freeze();
  EXPECT_TRUE(says("out", "(lease_over)") && says("out", "has not ended in time")) << outputOf("out");
  EXPECT_TRUE(eventually([&] { return !processRuns("out"); }));
  node.process().signal(SIGCONT);
  EXPECT_TRUE(eventually([&] {
    return outputOf("out").find_last_of("0123456789") + 2 == outputOf("out").size();
  })) << outputOf("out");
}

TEST_F(WorkCommand, ReleasesWhenAllProcessesHaveEndedAndKillsThoseThatDoNot) {
  const TestNode& node = startOne();
  const std::string daemon =
      "exec 9>>$DIR/$CLUSTERKIT_PARTITION; flock 9; setsid -f sh -c \"trap '' TERM; echo begun; exec sleep "
      "1000\"";
  Process first = work(node, "first", {"--partitions", "1", "--stop-timeout", "500ms"}, daemon);
  ASSERT_TRUE(says("first", "begun"));
  Process second = work(node, "second", {});
  ASSERT_TRUE(eventually([&] { return node.json("/v1/groups/mail")->optValue("worker_count", 0) == 2; }));
  first.signal(SIGTERM);
  ASSERT_TRUE(says("second", "mail"));
  EXPECT_THAT(outputOf("second"), Not(HasSubstr("TWO HOLDERS")));
  EXPECT_EQ(first.waitExit(30s), 0);
  EXPECT_THAT(outputOf("first"), HasSubstr("'partition-0' has not ended in time, and is killed"));
}

TEST_F(WorkCommand, StartsACommandAgainWithGrowingPausesAlsoWhenItsSupervisorWasKilled) {
  const TestNode& node = startOne();
  Process worker = work(node, "out", {"--partitions", "1"},
                        "[ -e $DIR/child ] && exit 3; sleep 1000 & echo $! >$DIR/child; kill -9 $PPID; wait");
  ASSERT_TRUE(says("out", "has ended with exit code 3; it starts again in 400ms")) << outputOf("out");
  EXPECT_THAT(outputOf("out"), HasSubstr("killed with its process ck-supervisor; it starts again in 100ms"));
  EXPECT_FALSE(processRuns("child"));
}

TEST_F(WorkCommand, ItsCommandsWriteThroughOtherNodesWhenTheFirstOneIsDown) {
  cluster_.startThree();
  ASSERT_TRUE(eventually([&] { return cluster_.allVote(3); }));
  TestNode& first = cluster_.follower();
  const std::string script =
      "echo at $CLUSTERKIT_ADDRESS.; [ $CLUSTERKIT_PARTITION = partition-0 ] || exec sleep 1000; "
      "{ until [ -e $DIR/down ]; do sleep 0.05; done; printf slow; } | $CLI kv put piped --epoch "
      "$CLUSTERKIT_EPOCH; "
      "$CLI kv put plain late --epoch $CLUSTERKIT_EPOCH; "
      "$CLI --address $CLUSTERKIT_ADDRESS kv get plain; exec sleep 1000";
  Process worker = work(first, "out", {"--partitions", "1", "--ttl", "30s"}, script);
  ASSERT_TRUE(says("out", "at " + first.address() + ".")) << outputOf("out");
  first.kill9();
  std::ofstream(fileOf("down")).close();
  ASSERT_TRUE(says("out", "connection refused")) << "--address means this node only";
  const TestNode& other = *cluster_.running().front();
  ASSERT_TRUE(says("out", R"("key":"plain")")) << outputOf("out");
  EXPECT_EQ(other.value("piped"), "slow");
  EXPECT_EQ(other.value("plain"), "late");

  // A new grant comes through a living node.
  ASSERT_EQ(runToEnd({cliPath(), "--address", other.address(), "group", "set", "mail", "--partitions", "2"})
                .exitCode,
            0);
  EXPECT_TRUE(eventually([&] {
    return std::ranges::any_of(cluster_.running(), [&](const TestNode* node) {
      return outputOf("out").find("at " + node->address() + ".") != std::string::npos;
    });
  })) << outputOf("out");
}

TEST_F(WorkCommand, GivesBackPartitionsThatFailOrMakeNoProgress) {
  const TestNode& node = startOne();
  const auto shows = [&](Words words, const std::string& text) {
    words.insert(words.begin(), {cliPath(), "--address", node.address()});
    return eventually([&] { return runToEnd(words).output.find(text) != std::string::npos; });
  };
  Process bad = work(node, "bad", {"--partitions", "2", "--id", "bad", "--progress-timeout", "2s"},
                     "[ $CLUSTERKIT_PARTITION = partition-0 ] && exit 3; exec sleep 1000");
  EXPECT_TRUE(shows({"check"}, "partition-0 failed on bad: the command has ended with exit code 3"));
  EXPECT_TRUE(shows({"group", "show", "mail"}, "no progress for 2s"));
  Process good = work(node, "good", {"--id", "good", "--max-partitions", "2"});
  EXPECT_TRUE(spreads(node, {{"good", 2}}));
  EXPECT_THAT(readFile(fileOf("bad")), HasSubstr("lost 'partition-0', given back as failed"));
}

TEST_F(WorkCommand, LeavesNoProcessWhenItIsKilledTogetherWithItsSupervisor) {
  const TestNode& node = startOne();
  Process worker = work(node, "out", {"--partitions", "1"},
                        "exec 9>$DIR/lock; flock 9; trap '' USR1; sleep 1000 & "
                        "trap 'echo $PPID >$DIR/supervisor' USR1; echo begun; wait; wait");
  ASSERT_TRUE(says("out", "begun"));
  worker.signal(SIGUSR1);  // A supervisor that forwards signals has finished its setup.
  ASSERT_TRUE(writes("supervisor", 1));
  worker.freeze();
  ::kill(std::stoi(outputOf("supervisor")), SIGKILL);
  worker.kill9();
  EXPECT_EQ(runToEnd({"/bin/sh", "-c", "flock -w 20 $0 true", fileOf("lock")}).exitCode, 0);
}

TEST_F(WorkCommand, KillsItsCommandsOnASecondInterrupt) {
  const TestNode& node = startOne();
  Process worker = work(node, "out", {"--partitions", "1", "--stop-timeout", "1h"},
                        "trap '' TERM; echo $$; exec sleep 1000");
  ASSERT_TRUE(writes("out", 1));
  EXPECT_TRUE(eventually([&] {
    worker.signal(SIGINT);
    return !processRuns("out");
  }));
  EXPECT_EQ(worker.waitExit(30s), 130);
}

TEST_F(WorkCommand, RunsHundredsOfCommands) {
  const TestNode& node = startOne();
  Process worker = work(node, "out", {"--partitions", "200", "--ttl", "1m"}, "echo; exec sleep 1000");
  ASSERT_TRUE(writes("out", 200));
  worker.signal(SIGTERM);
  EXPECT_EQ(worker.waitExit(60s), 0);
  EXPECT_EQ(outputOf("out"), std::string(200, '\n'));
}

TEST_F(WorkCommand, SaysWhyItDoesNotWork) {
  const TestNode& node = startOne();
  const auto refusal = [&](Words words, int exitCode) {
    words.insert(words.begin(), {cliPath(), "--address", node.address(), "work", "mail"});
    const Finished run = runToEnd(words);
    EXPECT_EQ(run.exitCode, exitCode) << run.output;
    return run.output;
  };
  EXPECT_THAT(refusal({"--partitions", "2", "--", "no-such-program"}, 127), HasSubstr("cannot be started"));
  EXPECT_THAT(refusal({"--", "true"}, 1), HasSubstr("(not_found)"));
  EXPECT_THAT(refusal({"--partitions", "2", "--", cluster_.folder()}, 126), HasSubstr("Permission denied"));
  runToEnd({cliPath(), "--address", node.address(), "group", "set", "mail", "--partitions", "2", "--force"});
  EXPECT_THAT(refusal({"--partitions", "3", "--", "true"}, 1), HasSubstr("(partitions_differ)"));
  EXPECT_THAT(refusal({"--ttl", "2m", "--", "true"}, 1), HasSubstr("max_ttl"));
  EXPECT_THAT(refusal({"--weight", "0", "--", "true"}, 2), HasSubstr("--weight '0': expected"));
  EXPECT_THAT(refusal({"--node", "nowhere", "--", "true"}, 2), HasSubstr("--node 'nowhere': expected"));
}

}  // namespace
}  // namespace clusterkit::test
