// The leader's disk is slower than those of its followers. Complete nodes run on simulated time.
#include <gtest/gtest.h>

#include <optional>

#include "simulation/cluster.hpp"
#include "simulation/duties_plan.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

// A worker whose lease has lapsed accepts any version. A state from before an order to release would let it
// resume the work.
TEST(SlowLeaderDisk, RenewalNamesNoOlderStateThanAFollowerHasShown) {
  const Plan plan = withDuties(3);
  Cluster cluster(plan, Trace::Echo::Silent);
  cluster.found();
  ASSERT_TRUE(cluster.verdict().holds());
  SimNode& leader = *cluster.leader();
  SimNode& follower = *cluster.node(MemberId(leader.member().value % 3 + 1));
  std::optional<Result<DutyResult>> renewal;
  const auto renew = [&](std::uint32_t partitions) {
    renewal.reset();
    leader.gate().ask(RenewWorkerDuty{{"mail", "ann", "1", partitions}}, cluster.scheduler().now() + 5s,
                      [&](const Result<DutyResult>& result) { renewal = result; });
    return cluster.runUntil([&] { return renewal.has_value(); }, 5s) && renewal.value().ok();
  };
  ASSERT_TRUE(renew(1));
  cluster.runFor(1s);

  DiskFaults& disk = cluster.disk(leader.member()).faults;
  disk.syncMin = disk.syncMax = 500ms;
  leader.coordinator().propose(SetGroup{"mail", 2}, {}, cluster.scheduler().now() + 5s,
                               [](const WriteResult&) {});
  ASSERT_TRUE(cluster.runUntil(
      [&] { return follower.coordinator().current().groups.find("mail")->granted == 2; }, 10s));
  const LogIndex shown = follower.coordinator().current().findWorker("mail", "ann")->version;

  ASSERT_TRUE(renew(2));
  EXPECT_GE(renewal.value().value().index.value, shown.value);
}

}  // namespace
}  // namespace clusterkit::sim
