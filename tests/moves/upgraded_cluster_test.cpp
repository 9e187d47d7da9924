// An upgrade finishes unattended, and must not take a cluster with listening hooks out of service.
#include "cluster/model/upgraded_cluster.hpp"

#include "cluster/model/primary_lease.hpp"
#include "controller/topology.hpp"
#include "events/programs/program_table.hpp"
#include "moves/tracked_fixture.hpp"

namespace clusterkit {
namespace {

class UpgradedCluster : public TrackedFixture {
 protected:
  UpgradedCluster() { isUpgraded_ = true; }

  void setCopies(std::uint32_t copies) {
    SetClusterSettings command;
    command.settings.replicationFactor = copies;
    command.only = {1};
    must(command);
  }
};

using NewCluster = TrackedFixture;

TEST_F(NewCluster, IsNotTakenForAnUpgradedOneByTheController) {
  bootstrap(2, owners({1, 2}));
  EXPECT_FALSE(wasUpgraded(topologyOf(state())));
  EXPECT_TRUE(fencesPrimaries(topologyOf(state())));
}

TEST_F(UpgradedCluster, TracksCopiesOnlyWhenAllOwnersHaveAHook) {
  bootstrap(3, owners({1, 2, 3}));
  for (const int number : {1, 2}) startProgram(number);
  EXPECT_FALSE(state().tracksCopies);
  EXPECT_FALSE(keepsCopies(state(), node(1)));
  EXPECT_FALSE(lacksApplication(state(), node(3)));
  startProgram(3);
  EXPECT_TRUE(state().tracksCopies);
}

TEST_F(UpgradedCluster, TracksCopiesForTheFirstProgramWithCallbacks) {
  bootstrap(3, owners({1}));
  must(hooksOf(1, {withCallbacks("kv", 1)}));
  EXPECT_TRUE(state().tracksCopies);
}

TEST_F(UpgradedCluster, TracksNoSingleCopies) {
  bootstrap(2, owners({1}));
  for (const int number : {1, 2}) startProgram(number);
  EXPECT_FALSE(state().tracksCopies);
  setCopies(2);
  EXPECT_TRUE(state().tracksCopies);
}

TEST_F(UpgradedCluster, StaysOnlineWhenAToolExitsOnItsOnlyNode) {
  bootstrap(1, owners({1}));
  setCopies(3);
  startProgram(1, "tool");
  killProgram(1, "tool");
  EXPECT_EQ(state().health.partitionsOffline, 0u);
}

TEST_F(UpgradedCluster, TracksNoCopiesWhileANodeThatOwnsNothingYetLacksTheHook) {
  bootstrap(1, owners({1}));
  setCopies(3);
  startProgram(1);
  must(AddNode{newestSpec(2), {}});
  must(status(2, NodeStatus::Active));
  EXPECT_FALSE(state().tracksCopies);
  startProgram(2);
  EXPECT_TRUE(state().tracksCopies);
}

TEST_F(UpgradedCluster, AwaitsAnUntrackedProgramThatHasCrashedForABoundedTime) {
  bootstrap(2, owners({1}));
  ProgramTable table;
  MonotonicTime now = MonotonicTime() + 1h;
  table.report({"store", "1"}, now);
  table.expire(now += kProgramLease);
  EXPECT_TRUE(table.progress(state(), member(1), now).at(0).awaited);
  EXPECT_EQ(table.statuses(state(), member(1), now).at(0).state, ProgramState::Down);
  table.expire(now += kProgramReturnTimeout);
  EXPECT_FALSE(table.progress(state(), member(1), now).at(0).awaited);
}

TEST_F(UpgradedCluster, LeavesAcknowledgedHandoffsToTheReportsOfItsPrograms) {
  bootstrap(2, owners({1, 2}));
  must(SetRebalancePolicy{{.handoff = HandoffMode::Acknowledged}});
  for (const int number : {1, 2}) startProgram(number);
  EXPECT_FALSE(state().tracksCopies);
  must(SetRebalancePolicy{{.handoff = HandoffMode::Immediate}});
  EXPECT_TRUE(state().tracksCopies);
}

TEST_F(UpgradedCluster, GivesCopiesToANodeWithoutTheFollowedServiceUnlessItHasCallbacks) {
  bootstrap(2, owners({1, 2}));
  must(SetRebalancePolicy{{.follow = "kv"}});
  must(RegisterService{{.node = "node-1", .spec = {"kv", "kv", "host", 80, {}, {}}}});
  EXPECT_FALSE(lacksApplication(state(), node(2)));
  must(hooksOf(2, {withCallbacks("kv", 1)}));
  EXPECT_TRUE(lacksApplication(state(), node(2)));
}

TEST_F(UpgradedCluster, FencesThePrimariesOfTwoNodesOnlyForDataHooks) {
  bootstrap(2, owners({1, 2}));
  EXPECT_FALSE(fencesPrimaries(state()));
  for (const int number : {1, 2}) startProgram(number);
  EXPECT_TRUE(fencesPrimaries(state()));
}

TEST_F(UpgradedCluster, FencesThePrimariesOfThreeNodes) {
  bootstrap(3, owners({1, 2}));
  EXPECT_TRUE(fencesPrimaries(state()));
}

}  // namespace
}  // namespace clusterkit
