// Batches, the notices of a sink's own node, and skipping what is being retried.
#include "hook_sink_fixture.hpp"

namespace clusterkit::test {
namespace {

using testing::ElementsAre;

class SinkBatches : public HookSinkTest {
 protected:
  void startWith(int events, std::size_t keyBytes = 1) {
    initial_ = SinkCursor();
    batch_ = 8;
    for (int i = 0; i < events; ++i) history_.value(std::string(keyBytes, 'k'));
    start();
  }
  void respondToAll() {
    while (!port_->open.empty()) port_->answer();
  }
  bool skip() {
    std::optional<Result<SinkStatus>> result;
    sink_->skip(remember(result));
    scheduler_.runFor(1ms);
    return result && result->ok();
  }
};

TEST_F(SinkBatches, CostOneSaveEachAndWaitForIt) {
  prompt_ = false;
  startWith(10);
  port_->answer();
  EXPECT_THAT(port_->batches, ElementsAre(8));
  cursors_->finish();
  EXPECT_THAT(port_->batches, ElementsAre(8, 2));
  EXPECT_EQ(cursors_->saves, 1);
  EXPECT_EQ(sink_->status().deliveredTotal, 8U);
}

TEST_F(SinkBatches, AreLimitedInBytes) {
  startWith(3, 400'000);
  respondToAll();
  EXPECT_THAT(port_->batches, ElementsAre(2, 1));
}

TEST_F(SinkBatches, ContinueAfterTheEventsThatAreDone) {
  startWith(10);
  port_->answer({Status::Retry, "busy", 5s, {}, 3});
  EXPECT_EQ(sink_->status().delivered, EventSeq(3));
  EXPECT_THAT(port_->open, testing::IsEmpty());
  scheduler_.runFor(5s);
  respondToAll();
  EXPECT_THAT(port_->batches, ElementsAre(8, 7));
}

TEST_F(SinkBatches, GiveUpOnlyTheEventThatTheReceiverRejects) {
  rules_.delivery.maxAttempts = 1;
  startWith(20);
  for (; !port_->open.empty(); scheduler_.runFor(1ms)) {
    const bool hasIt = port_->open.front().seq <= 6 && port_->seen.back() >= 6;
    port_->answer({hasIt ? Status::Invalid : Status::Ok, {}, {}});
  }
  EXPECT_EQ(sink_->status().deliveredTotal, 19U);
  EXPECT_THAT(letter(), testing::HasSubstr(R"("seq":6,)"));
}

TEST_F(SinkBatches, DoNotIncludeReplayedEvents) {
  startWith(3);
  respondToAll();
  sink_->replay(EventSeq(1), [](const Result<SinkStatus>&) {});
  respondToAll();
  EXPECT_THAT(port_->seen, ElementsAre(1, 2, 3, 2, 3));
  EXPECT_THAT(port_->batches, ElementsAre(3));
}

using SinkSkip = SinkBatches;

TEST_F(SinkSkip, MakesADeadLetterOfTheEventThatIsBeingRetried) {
  startWith(1);
  EXPECT_FALSE(skip());
  port_->answer({Status::Retry, "busy", 1h});
  EXPECT_TRUE(skip());
  EXPECT_EQ(sink_->status().delivered, EventSeq(1));
  EXPECT_THAT(letter(), testing::HasSubstr("skipped by an operator: busy"));
}

TEST_F(SinkSkip, EndsThePauseThatAFailedBatchAskedFor) {
  startWith(3);
  port_->answer({Status::Retry, "busy", 1h});
  EXPECT_TRUE(skip());
  respondToAll();
  EXPECT_EQ(sink_->status().deliveredTotal, 2U);
}

class SinkNotices : public SinkBatches {
 protected:
  void setLeader(bool known, Duration lasting, bool active = true) {
    knowsLeader_ = known;
    sink_->setActive(active);
    scheduler_.runFor(lasting);
  }
};

TEST_F(SinkNotices, GoOnlyToSinksThatNameThem) {
  startWith(0);
  setLeader(false, 1min);
  EXPECT_THAT(port_->seen, testing::IsEmpty());
}

TEST_F(SinkNotices, ReportALostQuorumInOrderAlsoInStandbyButNoElection) {
  rules_.delivery.types = {kQuorumLost, kQuorumRegained};
  startWith(0);
  setLeader(false, 2s);
  setLeader(true, 1min);
  EXPECT_THAT(port_->notices, testing::IsEmpty());
  setLeader(false, 4s, false);
  port_->answer({Status::Retry, "busy", {}});
  setLeader(true, 2s, false);
  respondToAll();
  EXPECT_THAT(port_->notices, ElementsAre("quorum_lost", "quorum_lost", "quorum_regained"));
}

TEST_F(SinkNotices, AreGivenUpAfterThreeCrashes) {
  rules_.delivery.types = {kQuorumLost};
  startWith(0);
  setLeader(false, 4s);
  for (int i = 0; i < 10 && !port_->open.empty(); ++i) {
    port_->answer({Status::Retry, "crashed", {}, SinkAnswer::Death::Alone});
    scheduler_.runFor(10s);
  }
  EXPECT_EQ(port_->notices.size(), 3U);
}

TEST_F(SinkNotices, SurviveAReload) {
  rules_.delivery.types = {kQuorumLost, kQuorumRegained};
  startWith(0);
  setLeader(false, 4s);
  port_->answer({Status::Retry, "busy", 1h});
  const auto old = std::move(sink_);
  start();
  sink_->continueFrom(*old);
  setLeader(true, 1s);
  respondToAll();
  EXPECT_THAT(port_->notices, ElementsAre("quorum_lost", "quorum_regained"));
}

TEST_F(SinkNotices, PassAFailingEventAndCanBeSkipped) {
  rules_.delivery.types = {kQuorumLost, "value_change"};
  startWith(1);
  port_->answer({Status::Retry, "busy", 1h});
  setLeader(false, 4s);
  port_->answer({Status::Retry, "busy", {}});
  EXPECT_TRUE(skip());
  scheduler_.runFor(1min);
  EXPECT_THAT(port_->seen, ElementsAre(1, 0));
}

TEST_F(HookSinkTest, InStandbyLogsOnceThatNoLeaderHasStartedIt) {
  rules_.scope = SinkScope::Leader;
  {
    LineLog log({LogFormat::Text, LogLevel::Warn, folder_ / "log", {}});
    HookSink standby(rules_, {loop_, log, metrics_, *letters_, {}}, std::make_unique<FakePort>(),
                     std::make_unique<FakeCursors>(), {});
    standby.onState(history_.state);
    scheduler_.runFor(10min);
  }
  const std::string logged = letter("log");
  EXPECT_THAT(logged, testing::HasSubstr("sink_not_served"));
  EXPECT_EQ(std::ranges::count(logged, '\n'), 1);
}

}  // namespace
}  // namespace clusterkit::test
