#include "cluster/serving/stall_detector.hpp"

#include <gtest/gtest.h>

#include <deque>

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// A node whose requests take a given time. It is sampled at the longest interval that the detector allows.
class StallDetection : public testing::Test {
 protected:
  static constexpr Duration kStep = 300ms, kNever = 1h;
  struct Pending {
    MonotonicTime done, deadline;
    bool isRead = false, isProbe = false;
  };

  StallDetection() {
    sample_.hasLeader = true;
    run(1s);
  }

  void write(Duration timeout) { pending_.push_back({sample_.now + writeTime_, sample_.now + timeout}); }
  // Returns whether the node was stalled at any time.
  bool run(Duration time) {
    bool stalled = false;
    for (Duration passed = kStep; passed <= time; passed += kStep) {
      step(kStep);
      stalled = stalled || verdict_.readsStalled || verdict_.writesStalled;
    }
    return stalled;
  }
  void step(Duration time) {
    const MonotonicTime now = sample_.now += time;
    sample_.clientWritesWait = sample_.readProbeWaits = sample_.writeProbeWaits = false;
    std::erase_if(pending_, [&](const Pending& request) { return finish(request); });
    verdict_ = detector_.observe(sample_);
    const MonotonicTime deadline = now + StallDetector::kStallAfter;
    if (verdict_.sendReadProbe)
      pending_.push_back({.done = now + readTime_, .deadline = deadline, .isRead = true, .isProbe = true});
    if (verdict_.sendWriteProbe)
      pending_.push_back({.done = now + writeTime_, .deadline = deadline, .isProbe = true});
    readProbes_ += verdict_.sendReadProbe ? 1 : 0;
    writeProbes_ += verdict_.sendWriteProbe ? 1 : 0;
  }
  bool finish(const Pending& request) {
    if (sample_.now < std::min(request.done, request.deadline)) {
      (request.isRead    ? sample_.readProbeWaits
       : request.isProbe ? sample_.writeProbeWaits
                         : sample_.clientWritesWait) = true;
      return false;
    }
    if (request.done <= request.deadline)
      ++(request.isRead ? sample_.readsCompleted : sample_.writesCompleted);
    else if (!request.isRead)
      ++sample_.writesFailed;
    return true;
  }

  RequestSample sample_;
  StallDetector detector_{sample_.now};
  StallVerdict verdict_;
  Duration readTime_ = 1ms, writeTime_ = 1ms;
  std::deque<Pending> pending_;
  int readProbes_ = 0, writeProbes_ = 0;
};

TEST_F(StallDetection, OnlyReadsNowAndThenWhenIdle) {
  EXPECT_FALSE(run(60s));
  EXPECT_TRUE(verdict_.caughtUp);
  EXPECT_LE(readProbes_, 41);
  EXPECT_EQ(writeProbes_, 0);
}

TEST_F(StallDetection, SendsNoProbeWhileClientsAreServed) {
  readProbes_ = 0;
  for (int i = 0; i < 100; ++i) {
    ++sample_.readsCompleted;
    write(5s);
    write(5s);
    EXPECT_FALSE(run(kStep));
  }
  EXPECT_EQ(readProbes_ + writeProbes_, 0);
}

TEST_F(StallDetection, FindsStalledReadsWithinFiveSecondsWhenIdle) {
  for (Duration phase{}; phase < 2s; phase += kStep) {
    EXPECT_FALSE(run(phase));
    readTime_ = kNever;
    run(5s);
    EXPECT_TRUE(verdict_.readsStalled);
    readTime_ = 1ms;
    run(2100ms);
    EXPECT_FALSE(verdict_.readsStalled);
  }
}

TEST_F(StallDetection, StaysStalledWhenOnlyAnOccasionalReadCompletes) {
  readTime_ = kNever;
  for (int lucky = 0; lucky < 3; ++lucky) {
    run(5s);
    ++sample_.readsCompleted;
    step(kStep);
    EXPECT_TRUE(verdict_.readsStalled);
    EXPECT_TRUE(verdict_.sendReadProbe);
  }
}

TEST_F(StallDetection, StaysStalledAfterTheClientGaveUpUntilAWriteCompletes) {
  writeTime_ = kNever;
  write(200ms);
  run(5s);
  for (int i = 0; i < 100; ++i, run(kStep)) ASSERT_TRUE(verdict_.writesStalled);
  EXPECT_FALSE(verdict_.readsStalled);
  writeTime_ = 1ms;
  run(5100ms);
  EXPECT_FALSE(verdict_.writesStalled);
  writeProbes_ = 0;
  EXPECT_FALSE(run(60s));
  EXPECT_EQ(writeProbes_, 0);
}

TEST_F(StallDetection, DoesNotStallWhenASingleWriteIsLost) {
  writeTime_ = kNever;
  write(10s);
  writeTime_ = 1ms;
  EXPECT_FALSE(run(30s));
}

TEST_F(StallDetection, DoesNotStallOrProbeForEverWhenEverythingIsSlow) {
  readTime_ = 1500ms;
  writeTime_ = 3s;
  for (int i = 0; i < 10; ++i) {
    write(10s);
    EXPECT_FALSE(run(3s));
  }
  EXPECT_FALSE(run(10s));
  writeProbes_ = 0;
  EXPECT_FALSE(run(60s));
  EXPECT_EQ(writeProbes_, 0);
}

TEST_F(StallDetection, StallsALeaderOnlyWhenItsCommitIndexStops) {
  for (std::uint64_t index = 1; index < 10; ++index) {
    sample_.uncommittedAfter = LogIndex(index);
    EXPECT_FALSE(run(3s));
  }
  EXPECT_TRUE(run(2s));
  sample_.uncommittedAfter.reset();
  EXPECT_FALSE(run(kStep));
}

TEST_F(StallDetection, TrustsNoReadFromBeforeAPause) {
  ++sample_.readsCompleted;
  step(10s);
  EXPECT_FALSE(verdict_.caughtUp);
  EXPECT_TRUE(verdict_.readsStalled && verdict_.wasPaused);
  EXPECT_FALSE(run(kStep));
  EXPECT_TRUE(verdict_.caughtUp);
}

TEST_F(StallDetection, StallsWithoutALeaderUnlessTheNodeHasNotJoined) {
  sample_.hasLeader = sample_.isMember = false;
  readProbes_ = 0;
  EXPECT_FALSE(run(10s));
  EXPECT_FALSE(verdict_.caughtUp);
  sample_.isMember = true;
  EXPECT_TRUE(run(5s));
  EXPECT_EQ(readProbes_, 0);
}

}  // namespace
}  // namespace clusterkit
