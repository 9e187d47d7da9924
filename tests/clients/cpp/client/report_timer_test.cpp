// The timer of the registrations, with tasks that block.
#include "clients/cpp/client/discovery/report_timer.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <future>

#include "support/eventually.hpp"

namespace clusterkit::test {
namespace {

class ReportTimers : public testing::Test {
 protected:
  ~ReportTimers() override {
    end_.set_value();
    EXPECT_TRUE(eventually([&] { return finished_ == added_; }));
    timer->stop();
  }

  // Adds a task that is due, and that runs until the test ends.
  void addHanging(bool inCallback) {
    ++added_;
    timer->add(std::chrono::steady_clock::now(), 1ms, [this, inCallback, ended = ended_] {
      std::optional<ReportTimer::Callback> callback;
      if (inCallback) callback.emplace(*timer);
      ++started;
      ended.wait();
      callback.reset();
      ++finished_;
    });
  }

  const std::shared_ptr<ReportTimer> timer = std::make_shared<ReportTimer>();
  std::atomic<std::size_t> started = 0;

 private:
  std::promise<void> end_;
  const std::shared_future<void> ended_ = end_.get_future().share();
  std::size_t added_ = 0;
  std::atomic<std::size_t> finished_ = 0;
};

TEST_F(ReportTimers, RunTasksBesideHangingRequestsUpToTheLimit) {
  for (std::size_t i = 0; i < 2 * ReportTimer::kMaxRequests; ++i) addHanging(false);
  ASSERT_TRUE(eventually([&] { return started >= ReportTimer::kMaxRequests; }));
  EXPECT_EQ(started, ReportTimer::kMaxRequests);
}

TEST_F(ReportTimers, RunTasksBesideAnyNumberOfHangingCallbacks) {
  for (std::size_t i = 0; i < 2 * ReportTimer::kMaxRequests; ++i) addHanging(true);
  EXPECT_TRUE(eventually([&] { return started == 2 * ReportTimer::kMaxRequests; }));
}

TEST_F(ReportTimers, RunAnEarlierTaskFirstAndFreeACanceledOne) {
  const auto captured = std::make_shared<int>();
  const auto late = timer->add(std::chrono::steady_clock::now() + 1h, 1h, [captured] {});
  addHanging(false);
  EXPECT_TRUE(eventually([&] { return started == 1; }));
  timer->cancel(late);
  EXPECT_EQ(captured.use_count(), 1);
}

}  // namespace
}  // namespace clusterkit::test
