// The leadership is transferred to a node that has just failed. Complete nodes run on simulated time.
#include <gmock/gmock.h>

#include "simulation/cluster.hpp"
#include "simulation/duties_plan.hpp"

namespace clusterkit::sim {
namespace {

using namespace std::chrono_literals;

// A node whose messages are lost keeps its connections, as one that hangs does.
TEST(LeadershipTransfer, IsRefusedForGoodWhenTheTargetDoesNotRespond) {
  for (const bool isKilled : {true, false}) {
    SCOPED_TRACE(isKilled ? "killed" : "silent");
    const Plan plan = withDuties(3);
    Cluster cluster(plan, Trace::Echo::Silent);
    cluster.found();
    cluster.runFor(10s);
    const MemberId leader = cluster.leader()->member();
    const MemberId target(leader.value % 3 + 1), asked(target.value % 3 + 1);
    const NodeId id(cluster.leader()->coordinator().current().nodeIdOf(target));
    if (isKilled)
      cluster.kill(target);
    else
      cluster.network().cut(target, leader);

    std::optional<Result<DutyResult>> result;
    cluster.node(asked)->gate().ask(TransferDuty{id}, cluster.scheduler().now() + 10s,
                                    [&result](Result<DutyResult> got) { result.emplace(std::move(got)); });
    ASSERT_TRUE(cluster.runUntil([&result] { return result.has_value(); }, 2s));
    ASSERT_FALSE(result->ok());
    EXPECT_EQ(result->failure().status, Status::Conflict);
    EXPECT_THAT(result->failure().text, testing::HasSubstr(id + " does not respond"));
    cluster.network().mendAll();
    cluster.runFor(10s);
    EXPECT_EQ(cluster.leader()->member(), leader);
  }
}

}  // namespace
}  // namespace clusterkit::sim
