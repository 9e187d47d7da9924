#include "runtime/timer.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <vector>

#include "base/lifetime.hpp"
#include "support/simulated_loop.hpp"

namespace clusterkit {
namespace {

class LoopTimers : public testing::Test {
 protected:
  static Duration ms(int count) { return std::chrono::milliseconds(count); }
  MonotonicTime at(int count) const { return start_ + ms(count); }

  Scheduler scheduler_{1};
  SimulatedLoop loop_{scheduler_};
  const MonotonicTime start_ = loop_.now();
  std::vector<MonotonicTime> fired_;
  LoopTimer timer_{loop_, [this] { fired_.push_back(loop_.now()); }};
};

TEST_F(LoopTimers, FiresOnlyForTheLatestStart) {
  timer_.startAt(at(10));
  timer_.startAt(at(30));
  EXPECT_TRUE(timer_.pending());
  scheduler_.runFor(ms(100));
  EXPECT_THAT(fired_, testing::ElementsAre(at(30)));
  EXPECT_FALSE(timer_.pending());
}

TEST_F(LoopTimers, KeepsTheEarliestStartWhenAskedForNoLaterThan) {
  timer_.startNoLaterThan(MonotonicTime::max());
  EXPECT_FALSE(timer_.pending());
  timer_.startNoLaterThan(at(30));
  timer_.startNoLaterThan(at(20));
  timer_.startNoLaterThan(at(40));
  timer_.startNoLaterThan(at(10), ms(15));
  scheduler_.runFor(ms(100));
  EXPECT_THAT(fired_, testing::ElementsAre(at(20)));
}

TEST_F(LoopTimers, DoesNotFireAfterItIsCancelledOrDestroyed) {
  timer_.startAfter(ms(10));
  timer_.cancel();
  LoopTimer(loop_, [] { ADD_FAILURE() << "a destroyed timer fired"; }).startAfter(ms(10));
  scheduler_.runFor(ms(100));
  EXPECT_THAT(fired_, testing::IsEmpty());
}

TEST_F(LoopTimers, LetsItsCallbackRestartAndDestroyIt) {
  int runs = 0;
  std::unique_ptr<LoopTimer> own;
  own = std::make_unique<LoopTimer>(loop_, [&] {
    if (++runs < 3) return own->startNoLaterThan(loop_.now() + ms(10));
    own.reset();
  });
  own->startAfter(ms(10));
  scheduler_.runFor(ms(100));
  EXPECT_EQ(runs, 3);
}

TEST(LifetimeGuard, PassesArgumentsOnlyWhileTheOwnerExists) {
  int sum = 0;
  auto owner = std::make_unique<Lifetime>();
  UniqueFunction<void(std::unique_ptr<int>)> moveOnly =
      owner->guard([&sum, own = std::make_unique<int>(10)](std::unique_ptr<int> n) { sum += *own + *n; });
  const std::function<void(int)> copyable = owner->guard([&sum](int n) { sum += n; });
  moveOnly(std::make_unique<int>(1));
  copyable(100);
  owner.reset();
  moveOnly(std::make_unique<int>(1));
  copyable(100);
  EXPECT_EQ(sum, 111);
}

}  // namespace
}  // namespace clusterkit
