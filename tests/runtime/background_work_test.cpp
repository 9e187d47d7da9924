// Long work runs on a thread of its own, and its completion returns to the loop.
#include "runtime/background_work.hpp"

#include <gtest/gtest.h>

#include <future>

#include "runtime/on_demand_worker.hpp"
#include "support/held_workers.hpp"
#include "support/simulated_loop.hpp"

namespace clusterkit::test {
namespace {

TEST(OnDemandWorker, RunsTasksInOrderOnAnotherThreadAlsoAfterBeingIdle) {
  std::vector<int> order, expected;
  OnDemandWorker worker("test");
  for (int round = 0; round < 50; ++round) {
    const auto ranOn = std::make_shared<std::promise<std::thread::id>>();
    auto finished = ranOn->get_future();
    for (const int number : {2 * round, 2 * round + 1}) {
      expected.push_back(number);
      EXPECT_TRUE(worker.tryRun([&order, number] { order.push_back(number); }));
    }
    ASSERT_TRUE(worker.tryRun([ranOn] { ranOn->set_value(std::this_thread::get_id()); }));
    EXPECT_NE(finished.get(), std::this_thread::get_id());
  }
  EXPECT_EQ(order, expected);
}

class Background : public testing::Test {
 protected:
  void turn() { scheduler_.runFor(std::chrono::milliseconds(1)); }

  Scheduler scheduler_{1};
  SimulatedLoop loop_{scheduler_};
  HeldWorkers workers_;
  std::string steps_;
};

TEST_F(Background, CompletionRunsOnTheLoopAfterTheWork) {
  BackgroundWork background(loop_, &workers_);
  background.run([this] { steps_ += "work"; }, [this] { steps_ += ", done"; });
  turn();
  EXPECT_EQ(steps_, "");
  workers_.runAll();
  EXPECT_EQ(steps_, "work");
  turn();
  EXPECT_EQ(steps_, "work, done");
}

TEST_F(Background, CompletionIsDroppedWhenTheOwnerIsGone) {
  BackgroundWork(loop_, &workers_).run([this] { steps_ += "work"; }, [this] { steps_ += ", done"; });
  workers_.runAll();
  turn();
  EXPECT_EQ(steps_, "work");
}

TEST_F(Background, WorkRunsOnTheLoopWhenTheWorkersRefuseIt) {
  struct Refusing final : Workers {
    bool tryRun(Task) override { return false; }
  } refusing;
  BackgroundWork background(loop_, &refusing);
  background.run([this] { steps_ += "work"; }, [this] { steps_ += ", done"; });
  EXPECT_EQ(steps_, "");
  turn();
  EXPECT_EQ(steps_, "work, done");
}

TEST_F(Background, ValueIsDestroyedByTheWorker) {
  BackgroundWork background(loop_, &workers_);
  auto value = std::make_shared<int>();
  const std::weak_ptr<int> watched = value;
  background.destroy(std::move(value));
  turn();
  EXPECT_FALSE(watched.expired());
  workers_.runAll();
  EXPECT_TRUE(watched.expired());
}

}  // namespace
}  // namespace clusterkit::test
