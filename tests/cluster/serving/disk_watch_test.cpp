#include "cluster/serving/disk_watch.hpp"

#include <gtest/gtest.h>

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

// A store with group commit, whose syncs take a given time.
class DiskWatching : public testing::Test {
 protected:
  enum class Load : std::uint8_t { Idle, Busy };

  // Returns the longest delay that was reported.
  Duration run(Duration time, Load load) {
    Duration longest{};
    for (const MonotonicTime end = now_ + time; now_ < end;) {
      if (load == Load::Busy) ++submitted_;
      if (syncing_ == durable_) {
        syncing_ = submitted_;
        syncBegan_ = now_;
      }
      now_ += 200ms;
      if (now_ - syncBegan_ >= syncTime_) durable_ = syncing_;
      const DiskWatch::Verdict verdict = watch_.observe(now_, submitted_, durable_);
      probes_ += verdict.sendProbe ? 1 : 0;
      submitted_ += verdict.sendProbe ? 1 : 0;
      delay_ = verdict.delay;
      longest = std::max(longest, delay_);
    }
    return longest;
  }

  DiskWatch watch_;
  MonotonicTime now_{}, syncBegan_{};
  Duration syncTime_ = 1ms, delay_{};
  std::uint64_t submitted_ = 0, syncing_ = 0, durable_ = 0;
  int probes_ = 0;
};

TEST_F(DiskWatching, NeitherReportsNorProbesADiskThatKeepsUp) {
  syncTime_ = 600ms;
  EXPECT_EQ(run(30s, Load::Busy), 0s);
  EXPECT_EQ(run(30s, Load::Idle), 0s);
  EXPECT_EQ(probes_, 0);
}

TEST_F(DiskWatching, IgnoresASingleSlowWrite) {
  syncTime_ = 1500ms;
  ++submitted_;
  EXPECT_EQ(run(2s, Load::Idle), 0s);
  syncTime_ = 1ms;
  EXPECT_EQ(run(30s, Load::Idle), 0s);
  EXPECT_EQ(probes_, 1);
}

TEST_F(DiskWatching, ReportsASlowDiskUntilProbesShowThatItHasRecovered) {
  syncTime_ = 1500ms;
  run(5s, Load::Busy);
  EXPECT_GE(delay_, 1400ms);
  run(30s, Load::Idle);
  EXPECT_GE(delay_, 1400ms);
  syncTime_ = 1ms;
  run(8s, Load::Idle);
  EXPECT_EQ(delay_, 0s);
}

TEST_F(DiskWatching, StopsProbingAnIdleDiskThatStaysSlow) {
  syncTime_ = 1500ms;
  run(5s, Load::Busy);
  run(10min, Load::Idle);
  EXPECT_EQ(probes_, DiskWatch::kMaxProbes);
}

TEST_F(DiskWatching, ReportsHowLongAWriteHasHung) {
  syncTime_ = 1h;
  ++submitted_;
  run(30s, Load::Idle);
  EXPECT_GT(delay_, 29s);
  syncTime_ = 1ms;
  run(200ms, Load::Idle);
  EXPECT_EQ(delay_, 0s);
}

TEST_F(DiskWatching, DoesNotBlameTheDiskForAPauseOfTheProcess) {
  watch_.observe(now_, 1, 0);
  EXPECT_EQ(watch_.observe(now_ + 10s, 1, 0).delay, 0s);
}

}  // namespace
}  // namespace clusterkit
