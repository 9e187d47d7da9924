// mode = per-event: scripts that do not end as they should, and what they leave running.
#include <gmock/gmock.h>
#include <signal.h>

#include <fstream>
#include <thread>

#include "script_under_test.hpp"
#include "support/eventually.hpp"

namespace clusterkit::script {
namespace {

using namespace std::chrono_literals;
using test::eventually;
using testing::HasSubstr;

// A deadline by which a script has set its traps and started its children, on a busy machine too.
constexpr auto kTimeToBegin = 2s;

int pidIn(const ScriptUnderTest& sink, const std::string& file) {
  const std::string text = sink.read(file);
  return text.empty() ? 0 : std::stoi(text);
}

TEST(Endings, AHangingScriptIsStoppedAtItsDeadlineWithAllItsChildren) {
  const auto sink =
      ScriptUnderTest::shell("timeout 1000 bash -c 'echo $$ > child; exec sleep 1000' & wait\n");
  TestEvent event;
  event.within = kTimeToBegin;
  const Holdings before = Holdings::now();
  const Answer answer = sink->deliver(event);
  EXPECT_EQ(answer.status, CK_RETRY);
  EXPECT_EQ(answer.text, "deadline exceeded, killed by signal 15");
  EXPECT_GE(answer.took, kTimeToBegin);
  EXPECT_LT(answer.took, 15s);
  EXPECT_TRUE(eventually([&] { return !processExists(pidIn(*sink, "child")); }));
  EXPECT_TRUE(before.areRestored());
}

TEST(Endings, OneThatIgnoresSigtermIsKilledAfterTheConfiguredTime) {
  const auto sink = ScriptUnderTest::shell(
      "trap '' TERM; (trap '' TERM; echo $BASHPID > child; while :; do sleep 0.05; done) & while :; do sleep "
      "0.05; done\n",
      {{"kill_after", "400ms"}, {"on_failure", "dead_letter"}});
  TestEvent event;
  event.within = kTimeToBegin;
  const Answer answer = sink->deliver(event);
  EXPECT_EQ(answer.status, CK_RETRY) << "a deadline is no failure of the event";
  EXPECT_EQ(answer.text, "deadline exceeded, killed by signal 9");
  EXPECT_GE(answer.took, kTimeToBegin + 400ms);
  EXPECT_LT(answer.took, 15s);
  EXPECT_TRUE(eventually([&] { return !processExists(pidIn(*sink, "child")); }));
}

// Runs a script that hangs with two daemons, of which the second is started under `switcher`. Like `su -c`,
// that program runs its command in another session, where a worker has no parent and ignores SIGTERM.
class HangingWithDaemons {
 public:
  HangingWithDaemons(const std::string& switcher, const std::string& mode)
      : sink(ScriptUnderTest::shell("setsid ./daemon own &\n./" + switcher + " ./command\n",
                                    {{"mode", mode}})) {
    sink->writeScript(switcher, "#!/bin/sh\nsetsid \"$@\" </dev/null; exit\n");
    sink->writeScript("daemon", "#!/bin/sh\nsetsid sleep 100 & echo $! > $1-worker; echo $$ > $1; wait\n");
    sink->writeScript(
        "command", "#!/bin/sh\n(trap '' TERM; sleep 100 & echo $! > child)\nsetsid ./daemon other & wait\n");
  }

  bool started() const { return pidIn(*sink, "own") > 0 && pidIn(*sink, "other") > 0; }

  void expectOnlyDaemonsToRun() const {
    EXPECT_TRUE(eventually([this] { return !processExists(pidIn(*sink, "child")); }));
    for (const char* name : {"own", "other", "own-worker", "other-worker"}) {
      const int daemon = pidIn(*sink, name);
      EXPECT_TRUE(daemon > 0 && processExists(daemon) && ::kill(daemon, SIGKILL) == 0) << name;
    }
  }

  const std::unique_ptr<ScriptUnderTest> sink;
};

TEST(Endings, ATimeoutEndsACommandUnderSuAndSparesDaemons) {
  for (const char* mode : {"per-event", "stream"}) {
    SCOPED_TRACE(mode);
    const HangingWithDaemons script("su", mode);
    TestEvent event;
    event.within = kTimeToBegin;
    EXPECT_THAT(script.sink->deliver(event).text, HasSubstr("exceeded"));
    script.sink->destroy();
    script.expectOnlyDaemonsToRun();
  }
}

TEST(Endings, ATimeoutEndsACommandThatTheScriptAwaitsInAnotherSession) {
  for (const std::string start : {"setsid -w", "setsid -fw", "echo input | setsid -w"}) {
    const auto sink = ScriptUnderTest::shell(start + " sh -c 'echo $$ > child; exec sleep 100'\nexit\n");
    TestEvent event;
    event.within = kTimeToBegin;
    EXPECT_THAT(sink->deliver(event).text, HasSubstr("exceeded"));
    ASSERT_GT(pidIn(*sink, "child"), 0);
    EXPECT_TRUE(eventually([&] { return !processExists(pidIn(*sink, "child")); })) << start;
  }
}

TEST(Endings, AStreamsDaemonThatKeepsItsInputSurvivesAStopAndALaterTimeout) {
  for (const bool timesOut : {false, true}) {
    const auto sink = ScriptUnderTest::shell(
        "read -r event\nsetsid sh -c 'echo $$ > child; exec sleep 100' <&0 &\n"
        "until [ -s child ]; do sleep 0.01; done\necho 1 >&3\nsleep 100\n",
        {{"mode", "stream"}});
    TestEvent event;
    event.seq = 1;
    ASSERT_EQ(sink->deliver(event).status, CK_OK);
    event.seq = 2;
    event.within = 200ms;
    if (timesOut) {
      EXPECT_THAT(sink->deliver(event).text, HasSubstr("exceeded"));
    }
    sink->destroy();
    const int daemon = pidIn(*sink, "child");
    EXPECT_TRUE(daemon > 0 && processExists(daemon) && ::kill(daemon, SIGKILL) == 0) << timesOut;
  }
}

TEST(Endings, AStopEndsACommandUnderSudoOrRunuserAndSparesDaemons) {
  for (const auto& [switcher, mode] : Options{{"sudo", "per-event"}, {"runuser", "stream"}}) {
    SCOPED_TRACE(mode);
    const HangingWithDaemons script(switcher, mode);
    std::jthread delivery([&] { script.sink->deliver(); });
    ASSERT_TRUE(eventually([&] { return script.started(); }));
    script.sink->cancel();
    delivery.join();
    script.sink->destroy();
    script.expectOnlyDaemonsToRun();
  }
}

TEST(Endings, AStoppedScriptIsEndedAsWell) {
  const auto sink = ScriptUnderTest::shell("kill -STOP $$\n");
  TestEvent event;
  event.within = 200ms;
  const Answer answer = sink->deliver(event);
  EXPECT_EQ(answer.text, "deadline exceeded, killed by signal 15");
}

TEST(Endings, ExitCodeZeroAfterTheDeadlineIsStillARetry) {
  const auto sink =
      ScriptUnderTest::shell("exec 2>/dev/null; trap 'exit 0' TERM; while :; do sleep 0.01; done\n");
  TestEvent event;
  event.within = kTimeToBegin;
  const Answer answer = sink->deliver(event);
  EXPECT_EQ(answer.status, CK_RETRY);
  EXPECT_EQ(answer.text, "deadline exceeded, exit code 0");
}

TEST(Endings, AChildThatKeepsThePipesOpenDoesNotHoldTheDelivery) {
  const auto sink = ScriptUnderTest::shell("sleep 1000 & echo $! > child; echo done\n");
  const Holdings before = Holdings::now();
  const Answer answer = sink->deliver();
  EXPECT_EQ(answer.status, CK_OK);
  EXPECT_LT(answer.took, 15s);
  EXPECT_THAT(sink->lines(), testing::ElementsAre("done"));
  EXPECT_TRUE(eventually([&] { return !processExists(pidIn(*sink, "child")); }));
  EXPECT_TRUE(before.areRestored());
}

TEST(Endings, WhatIsLeftBehindAndIgnoresSigtermIsKilled) {
  const auto sink = ScriptUnderTest::shell(
      "(trap '' TERM; echo $BASHPID > child; while :; do sleep 0.05; done) &\n"
      "until [ -s child ]; do sleep 0.01; done\n");
  EXPECT_EQ(sink->deliver().status, CK_OK);
  EXPECT_TRUE(eventually([&] { return !processExists(pidIn(*sink, "child")); }));
}

TEST(Endings, WhatIsLeftBehindInAGroupOfItsOwnLivesOn) {
  const auto sink = ScriptUnderTest::shell(
      "timeout 1000 bash -c 'echo $$ > child; exec sleep 1000' &\n"
      "until [ -s child ]; do sleep 0.01; done\n");
  EXPECT_EQ(sink->deliver().status, CK_OK);
  EXPECT_EQ(::kill(pidIn(*sink, "child"), SIGKILL), 0);
}

// The documented way out, and the documented limit: another session, no signal.
TEST(Endings, OneThatLeavesTheGroupBySetsidLivesOnAndHoldsNothing) {
  const auto sink = ScriptUnderTest::shell(
      "setsid bash -c 'echo $$ > child; exec sleep 1000' &\n"
      "until [ -s child ]; do sleep 0.01; done\n");
  const Holdings before = Holdings::now();
  EXPECT_EQ(sink->deliver().status, CK_OK);
  const int daemon = pidIn(*sink, "child");
  EXPECT_TRUE(processExists(daemon));
  EXPECT_TRUE(before.areRestored());
  ::kill(daemon, SIGKILL);
}

TEST(Endings, OneThatNeverReadsItsInputIsStoppedAtItsDeadline) {
  const auto sink = ScriptUnderTest::shell("while :; do sleep 0.01; done\n");
  TestEvent large;
  large.json = "{\"x\":\"" + std::string(1024 * 1024, 'x') + "\"}";
  large.within = 300ms;
  const Answer answer = sink->deliver(large);
  EXPECT_THAT(answer.text, HasSubstr("deadline exceeded"));
  EXPECT_LT(answer.took, 15s);
}

TEST(Endings, WithoutADeadlineItMayTakeItsTime) {
  const auto sink = ScriptUnderTest::shell("sleep 0.2\n");
  TestEvent event;
  event.within = 0ms;
  EXPECT_EQ(sink->deliver(event).status, CK_OK);
}

TEST(Endings, CancelEndsADeliveryUnderWayAndRefusesLaterOnes) {
  const auto sink = ScriptUnderTest::shell("trap '' TERM; touch started; while :; do sleep 0.05; done\n",
                                           {{"kill_after", "30s"}});
  const Holdings before = Holdings::now();
  Answer answer;
  std::jthread delivery([&] { answer = sink->deliver(); });
  ASSERT_TRUE(eventually([&] { return std::filesystem::exists(sink->folder() / "started"); }));
  const auto start = std::chrono::steady_clock::now();
  sink->cancel();
  delivery.join();
  EXPECT_LT(std::chrono::steady_clock::now() - start, 15s);
  EXPECT_EQ(answer.status, CK_RETRY);
  EXPECT_EQ(answer.text, "the sink is stopping");
  EXPECT_EQ(sink->deliver().text, "the sink is stopping");
  EXPECT_TRUE(before.areRestored());
}

TEST(Endings, CancelShortensTheTimeThatADeadlineHadLeft) {
  const auto sink = ScriptUnderTest::shell("trap 'touch told' TERM; while :; do sleep 0.05; done\n",
                                           {{"kill_after", "30s"}});
  TestEvent event;
  event.within = kTimeToBegin;
  Answer answer;
  std::jthread delivery([&] { answer = sink->deliver(event); });
  ASSERT_TRUE(eventually([&] { return std::filesystem::exists(sink->folder() / "told"); }));
  sink->cancel();
  delivery.join();
  EXPECT_LT(answer.took, 15s);
  EXPECT_EQ(answer.status, CK_RETRY);
}

}  // namespace
}  // namespace clusterkit::script
