// Which runs of an instance a node adds and ends, with a clock that the tests move.
#include "services/agent/instance_runs.hpp"

#include <gtest/gtest.h>

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

class RunsOfAnInstance : public testing::Test {
 protected:
  void list(std::vector<std::uint64_t> runs) {
    ServiceRecord service{.node = "node-1", .spec = {"web", "a", "", 80, {}, {}}, .runs = std::move(runs)};
    service.checks.emplace_back().spec.interval = 15s;
    runs_.put(service, now_);
  }
  void report(std::uint64_t run, Duration ttl = 15s) { runs_.heard("a", run, ttl, now_); }
  // Returns the changes that are due after `time`, such as "+1 -2 ".
  std::string changesAfter(Duration time) {
    now_ += time;
    const bool isDue = runs_.nextChange() <= now_;
    std::string all;
    for (const auto& change : runs_.takeChanges(now_, 1000))
      all += (change.hasEnded ? "-" : "+") + std::to_string(change.run) + " ";
    EXPECT_TRUE(isDue || all.empty());
    return all;
  }

  InstanceRuns runs_;
  MonotonicTime now_{1000s};
};

TEST_F(RunsOfAnInstance, KeepsTheLastRunOfAProgramThatHasCrashed) {
  list({1});
  report(1);
  EXPECT_EQ(runs_.nextChange(), MonotonicTime::max());
  EXPECT_EQ(changesAfter(1h), "");
  list({1, 2});
  EXPECT_EQ(changesAfter(0s), "-1 ");
}

TEST_F(RunsOfAnInstance, EndsOnlyTheWorkerThatIsSilentForOneTtl) {
  list({1, 2, 3});
  for (int round = 0; round < 2; ++round) {
    for (const std::uint64_t run : {1U, 2U}) report(run);
    EXPECT_EQ(changesAfter(7s), "");
  }
  EXPECT_EQ(changesAfter(1s), "-3 ");
  EXPECT_EQ(changesAfter(0s), "-3 ") << "the cluster has not applied it yet";
  list({1, 2});
  EXPECT_EQ(changesAfter(0s), "");
  EXPECT_EQ(changesAfter(1h), "-1 ");
}

TEST_F(RunsOfAnInstance, EndsACrashedRunWhoseSuccessorHasDeregistered) {
  list({1});
  list({1, 2});
  list({1});
  EXPECT_EQ(changesAfter(14s), "");
  EXPECT_EQ(changesAfter(1s), "-1 ");
  runs_.remove("a");
  EXPECT_EQ(runs_.nextChange(), MonotonicTime::max());
}

TEST_F(RunsOfAnInstance, KeepsARunThatHasReportedAfterTheOthersLeft) {
  list({1, 2});
  list({1});
  report(1);
  EXPECT_EQ(changesAfter(1h), "");
}

TEST_F(RunsOfAnInstance, AddsARunThatReportsButIsNotListed) {
  list({});
  report(0);
  report(1);
  report(2, 1s);
  report(3, 0s);
  EXPECT_EQ(changesAfter(2s), "+1 ");
  EXPECT_EQ(changesAfter(0s), "");
  report(4);
  runs_.remove("a");
  EXPECT_EQ(changesAfter(0s), "");
}

TEST_F(RunsOfAnInstance, AddsNoRunBeyondTheLimit) {
  std::vector<std::uint64_t> all;
  while (all.size() < kMaxServiceRuns) all.push_back(all.size() + 1);
  list(all);
  report(9999);
  EXPECT_EQ(changesAfter(0s), "");
}

}  // namespace
}  // namespace clusterkit
