// The worker's rules, without a network.
#include "clients/cpp/client/worker_state.hpp"

#include <gmock/gmock.h>

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

class WorkerRules : public testing::Test {
 protected:
  using Grants = std::vector<WorkerState::Grant>;

  bool hear(const WorkerState::Request& request, std::uint64_t version, Grants grants) {
    return worker_.heard(request, {version, 10s, std::move(grants)}, now_);
  }
  bool ask(std::uint64_t version, Grants grants) {
    return hear(worker_.request(now_), version, std::move(grants));
  }
  // "+a -b"
  std::string steps() {
    std::string text;
    for (const WorkerState::Step& step : worker_.advance(now_))
      text += (text.empty() ? "" : " ") +
              std::string(step.kind == WorkerState::Step::Kind::Start ? "+" : "-") + step.partition;
    return text;
  }

  MonotonicTime now_{1h};
  WorkerState worker_{2s};
};

TEST_F(WorkerRules, StartAndConfirmANewCountOnlyAfterTheFormerWorkHasEnded) {
  for (const bool follows : {true, false}) {
    WorkerState worker(2s, follows);
    worker.heard(worker.request(now_), {1, 10s, {{"partition-0", 1}}, 1}, now_);
    worker.advance(now_);
    worker.heard(worker.request(now_), {2, 10s, {{"partition-0", 2}, {"partition-1", 2}}, 2}, now_);
    EXPECT_EQ(worker.advance(now_).size(), 1U) << "the parent stops, and the child waits";
    EXPECT_FALSE(worker.request(now_).confirms);
    worker.stopped("partition-0");
    EXPECT_EQ(worker.advance(now_).size(), 2U);
    EXPECT_EQ(worker.hasNews(), follows);
    EXPECT_EQ(worker.request(now_).confirms, follows);
  }
}

TEST_F(WorkerRules, ReportAFailureAtOnceButReleaseOnlyAfterTheWorkHasEnded) {
  ask(1, {{"a", 1}});
  steps();
  worker_.fail("a", 1, "disk full");
  EXPECT_EQ(steps(), "-a");
  EXPECT_TRUE(worker_.hasNews());
  EXPECT_EQ(worker_.request(now_).failed.at(0).reason, "disk full");
  ask(2, {{"a", 1, true}});
  EXPECT_FALSE(worker_.hasNews());
  worker_.stopped("a");
  EXPECT_EQ(worker_.request(now_).released.size(), 1U);
  ask(3, {{"a", 3}});
  EXPECT_EQ(steps(), "+a");
}

TEST_F(WorkerRules, GiveBackAGrantThatHungWorkFromAnEndedGrantBlocks) {
  ask(1, {{"a", 1}});
  steps();
  ask(2, {});
  EXPECT_EQ(steps(), "-a");
  now_ += 10s;
  ask(3, {{"a", 3}});
  EXPECT_EQ(steps(), "");
  EXPECT_EQ(worker_.request(now_).failed.size(), 1U);
  ask(4, {{"a", 3, true}});
  EXPECT_EQ(worker_.request(now_).released.size(), 1U);
}

TEST_F(WorkerRules, GiveBackSuchAGrantIfNoResponseHasLackedThePartition) {
  ask(1, {{"a", 1}});
  steps();
  now_ += 9s;
  EXPECT_EQ(steps(), "-a");
  now_ += 10s;
  ask(3, {{"a", 3}});
  EXPECT_EQ(steps(), "");
  EXPECT_EQ(worker_.request(now_).failed.size(), 1U);
  ask(4, {{"a", 3, true}});
  EXPECT_EQ(worker_.request(now_).released.size(), 1U);
}

TEST_F(WorkerRules, KeepAGrantWhoseEpochChangesDuringTheLeaseWhileItsWorkStops) {
  ask(1, {{"a", 1}});
  steps();
  for (int round = 0; round < 5; ++round) {
    ask(2, {{"a", 2}});
    steps();
    now_ += 4s;
  }
  EXPECT_TRUE(worker_.request(now_).failed.empty());
}

TEST_F(WorkerRules, CountTheLeaseFromTheRequest) {
  const WorkerState::Request slow = worker_.request(now_);
  now_ += 5s;
  hear(slow, 1, {{"a", 1}});
  EXPECT_EQ(steps(), "+a");
  EXPECT_EQ(worker_.request(now_).wait, 0s) << "half the lease is gone";
  now_ += 3s;
  EXPECT_EQ(steps(), "-a");
}

TEST_F(WorkerRules, ReportAReleaseOnlyWhenTheWorkHasEndedAndUntilTheGrantIsGone) {
  ask(1, {{"a", 1}});
  steps();
  ask(2, {{"a", 1, true}});
  EXPECT_EQ(steps(), "-a");
  EXPECT_FALSE(worker_.hasNews());
  worker_.stopped("a");
  EXPECT_TRUE(worker_.hasNews());
  EXPECT_EQ(worker_.request(now_).released.size(), 1U);
  EXPECT_FALSE(worker_.hasNews());
  EXPECT_EQ(worker_.request(now_).released.size(), 1U);
  ask(3, {});
  EXPECT_EQ(worker_.request(now_).released.size(), 0U);
}

TEST_F(WorkerRules, ReleaseWhatWasNeverBegunAndIgnoreAnOlderResponse) {
  const WorkerState::Request early = worker_.request(now_);
  ask(2, {{"a", 1, true}});
  EXPECT_FALSE(hear(early, 1, {{"a", 1}}));
  EXPECT_EQ(steps(), "");
  EXPECT_EQ(worker_.request(now_).released.size(), 1U);
}

TEST_F(WorkerRules, BeginANewEpochOnlyWhenTheOldWorkHasEnded) {
  ask(1, {{"a", 1}});
  steps();
  ask(5, {{"a", 5}});
  EXPECT_EQ(steps(), "-a");
  EXPECT_EQ(steps(), "");
  worker_.stopped("a");
  EXPECT_EQ(steps(), "+a");
}

TEST_F(WorkerRules, FollowAClusterThatWasBootstrappedAgainOnceTheLeaseIsOver) {
  ask(900, {{"a", 900}});
  steps();
  now_ += 7s;
  const WorkerState::Request early = worker_.request(now_);
  now_ += 1s;
  EXPECT_EQ(steps(), "-a");
  EXPECT_FALSE(hear(early, 3, {{"c", 3}}));
  EXPECT_TRUE(ask(4, {{"b", 4}}));
  EXPECT_EQ(steps(), "+b");
}

}  // namespace
}  // namespace clusterkit
