// A follower's disk is full during an election. Complete nodes run on simulated time.
#include <gtest/gtest.h>

#include "simulation/cluster.hpp"
#include "simulation/duties_plan.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

TEST(FullDisk, OwnerIsKnownToWorkAgainAfterAnElection) {
  const Plan plan = withDuties(3);
  Cluster cluster(plan, Trace::Echo::Silent);
  cluster.found();
  cluster.runFor(10s);
  Coordinator& first = cluster.leader()->coordinator();
  const MemberId next(first.self().value % 3 + 1), full(next.value % 3 + 1);
  const auto propose = [&](CommandBody command) {
    first.propose(std::move(command), {}, cluster.scheduler().now() + 5s, [](const WriteResult&) {});
    cluster.runFor(5s);
  };
  propose(SetRebalancePolicy{{.handoff = HandoffMode::Safe}});
  ASSERT_TRUE(isSafe(first.current()) && first.current().partitions->ownsAny(full));
  ASSERT_GE(first.current().level, kVerifiedApplicationsLevel);
  cluster.disk(full).fill();
  propose(SetGroup{"mail", 2});

  cluster.leader()->gate().ask(TransferDuty{}, cluster.scheduler().now() + 5s,
                               [](const Result<DutyResult>&) {});
  cluster.runFor(5s);
  ASSERT_EQ(cluster.leader()->member(), next);
  EXPECT_TRUE(isKnownToWork(first.current(), full));
}

}  // namespace
}  // namespace clusterkit::sim
