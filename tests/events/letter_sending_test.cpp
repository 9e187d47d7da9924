// A dead letter that an operator sends again.
#include "hook_sink_fixture.hpp"

namespace clusterkit::test {
namespace {

class LetterSending : public HookSinkTest {
 protected:
  // Event 1 is a dead letter, and event 2 is under way.
  LetterSending() {
    for (const char* key : {"bad", "good", "later"}) history_.value(key);
    initial_ = SinkCursor{};
    start();
    port_->answer({Status::Invalid, "cannot read this", {}});
    scheduler_.runFor(0s);
  }

  void send(std::optional<Result<SinkStatus>>& result) {
    letters_->find("audit", EventSeq(1), [&](Result<LetterFiles::Stored> found) {
      const LetterFiles::Stored& stored = found.value();
      EXPECT_EQ(eventJson(*stored.event), stored.json);
      sink_->sendAgain({stored.event, std::make_shared<const std::string>(stored.json), 2, {}},
                       remember(result));
    });
    scheduler_.runFor(0s);
  }

  std::optional<Result<SinkStatus>> sent_;
};

TEST_F(LetterSending, GoesAloneBetweenTwoEventsAndLeavesTheCursor) {
  send(sent_);
  EXPECT_THAT(port_->seen, testing::ElementsAre(1, 2));
  port_->answer();
  EXPECT_THAT(port_->seen, testing::ElementsAre(1, 2, 1));
  std::optional<Result<SinkStatus>> second;
  send(second);
  EXPECT_EQ(second.value().failure().text, "another dead letter is being sent");
  port_->answer();
  EXPECT_EQ(sent_.value().value().delivered, EventSeq(2));
  EXPECT_THAT(port_->seen, testing::ElementsAre(1, 2, 1, 3));
}

TEST_F(LetterSending, ForgetsTheErrorOfTheLettersButNotThatOfARetriedEvent) {
  EXPECT_TRUE(sink_->status().gaveUpLatest);
  sink_->settleLetters();
  EXPECT_FALSE(sink_->status().gaveUpLatest);
  EXPECT_EQ(sink_->status().recentDeadLetters, 0U);
  EXPECT_EQ(sink_->status().lastError, "");
  port_->answer({Status::Retry, "no connection", {}});
  sink_->settleLetters();
  EXPECT_EQ(sink_->status().lastError, "no connection");
}

TEST_F(LetterSending, IsRefusedWhenTheSinkStopsWhileItWaits) {
  send(sent_);
  sink_->stop(loop_.now(), [] {});
  EXPECT_EQ(sent_.value().failure().text, "the sink is stopped");
}

TEST_F(LetterSending, IsRefusedOnAFormerLeaderWhileTheSinkIsPaused) {
  std::optional<Result<SinkStatus>> paused;
  sink_->pause(remember(paused));
  port_->answer();
  sink_->setActive(false);
  cursors_->foreign = cursors_->stored;
  send(sent_);
  EXPECT_EQ(sent_.value().failure().text, "the sink is paused");
  EXPECT_THAT(port_->seen, testing::ElementsAre(1, 2));
  cursors_->foreign.value().paused = false;
  send(sent_);
  EXPECT_THAT(port_->seen, testing::ElementsAre(1, 2, 1));
  port_->answer();
}

TEST_F(LetterSending, ShowsTheSinkAsStuckWhenItHangs) {
  send(sent_);
  port_->answer();
  scheduler_.runFor(rules_.timeout + 2s);
  EXPECT_EQ(sink_->status().state, "stuck");
}

}  // namespace
}  // namespace clusterkit::test
