// The leader's duties where an engine has the quorum, and the nodes hold leases instead of votes.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster_sim.hpp"

namespace clusterkit {
namespace {

using std::chrono::seconds;

class OutsideQuorum : public ::testing::Test {
 protected:
  static test::ClusterSimOptions options() {
    test::ClusterSimOptions outside;
    outside.quorumOutside = true;
    return outside;
  }
  void form(std::uint64_t nodes) {
    for (std::uint64_t n = 2; n <= nodes; ++n) sim.join(n);
    sim.run(seconds(10));
  }
  void leases(const std::vector<std::uint64_t>& holders) {
    sim.consensus.leaseHolders.emplace(holders.begin(), holders.end());
    sim.controller.onConsensus(sim.consensus);
  }
  void die(std::uint64_t n) {
    sim.kill(n);
    for (ConsensusMember& member : sim.consensus.members)
      if (member.member == MemberId(n)) member.contact = Contact::Silent;
    sim.controller.onConsensus(sim.consensus);
  }
  std::size_t down() const {
    std::size_t count = 0;
    for (const auto& entry : sim.state().nodes) count += entry.value->status == NodeStatus::Down ? 1 : 0;
    return count;
  }
  VoterChange next() const { return nextVoterChange(sim.consensus, sim.state(), 5); }

  test::ClusterSim sim{options()};
};

TEST_F(OutsideQuorum, MembersAreAddedAndNeverPromoted) {
  form(5);
  EXPECT_EQ(sim.voterChanges.size(), 4U);
  for (const VoterChange& change : sim.voterChanges) EXPECT_EQ(change.kind, VoterChange::Kind::AddLearner);
  EXPECT_EQ(sim.node(5).status, NodeStatus::Active);
  EXPECT_EQ(sim.controller.voterReason(), "");
}

TEST_F(OutsideQuorum, TheOneSurvivorTakesAllPartitionsWhenTheOtherLeasesEnd) {
  form(3);
  leases({1, 2, 3});
  die(2);
  die(3);
  sim.run(seconds(5));
  EXPECT_EQ(down(), 0U) << "the leader may be the one that is cut off";
  leases({1});
  sim.run(seconds(2));
  EXPECT_EQ(down(), 2U);
  EXPECT_EQ(sim.primariesOf(1), sim.map().partitionCount());
}

TEST_F(OutsideQuorum, NobodyIsDeclaredDownWhileTheHoldersAreUnknown) {
  form(3);
  die(3);
  sim.run(seconds(30));
  EXPECT_EQ(down(), 0U);
  leases({1, 2});
  sim.run(seconds(3));
  EXPECT_EQ(down(), 1U);
}

TEST_F(OutsideQuorum, ALostLeaseCondemnsNobodyWhoResponds) {
  form(3);
  leases({1});
  sim.run(seconds(30));
  EXPECT_EQ(down(), 0U);
}

TEST_F(OutsideQuorum, HalfOfTheHoldersMayDecide) {
  form(2);
  leases({1, 2});
  die(2);
  sim.run(seconds(3));
  EXPECT_EQ(down(), 1U);
}

TEST_F(OutsideQuorum, NodesThatHaveLeftAndStillRunCountAsResponding) {
  form(5);
  for (const std::uint64_t n : {3, 4, 5}) {
    ASSERT_TRUE(sim.apply(DrainNode{MemberId(n)}).applied());
    ASSERT_TRUE(sim.runUntil([&] { return sim.node(n).status == NodeStatus::Left; }, seconds(60)));
  }
  leases({1, 3, 4, 5});
  die(2);
  sim.run(seconds(3));
  EXPECT_EQ(sim.node(2).status, NodeStatus::Down);
}

TEST_F(OutsideQuorum, ADeadNodeIsRemovedHoweverFewAreLeft) {
  form(3);
  die(2);
  die(3);
  leases({1});
  sim.run(seconds(3));
  EXPECT_EQ(sim.controller.whyNotRemove(MemberId(2), RemoveNode::Consent::KeepLastCopies), "");
  ASSERT_TRUE(
      sim.apply(RemoveNode{MemberId(2), LeaveReason::RemovedByAdmin, RemoveNode::Consent::KeepLastCopies})
          .applied());
  sim.run(seconds(1));
  EXPECT_EQ(sim.consensus.find(MemberId(2)), nullptr);
}

TEST_F(OutsideQuorum, LeadershipGoesToAnyNodeThatRespondsAndStays) {
  form(4);
  die(2);
  ASSERT_TRUE(sim.apply(DrainNode{MemberId(3)}).applied());
  EXPECT_EQ(sim.controller.whyNotTransfer(MemberId(1)), "node node-1 leads already");
  EXPECT_EQ(sim.controller.whyNotTransfer(MemberId(2)), "node node-2 does not respond");
  EXPECT_EQ(sim.controller.whyNotTransfer(MemberId(3)), "node node-3 is drained");
  EXPECT_EQ(sim.controller.whyNotTransfer(MemberId(4)), "");
  EXPECT_EQ(sim.controller.whyNotTransfer(MemberId()), "");
  die(4);
  EXPECT_EQ(sim.controller.whyNotTransfer(MemberId()), "no other node is up and stays in the cluster");
}

TEST_F(OutsideQuorum, ALeaderThatIsDrainedHandsOver) {
  form(3);
  die(2);
  ASSERT_TRUE(sim.apply(DrainNode{MemberId(1)}).applied());
  EXPECT_EQ(next().kind, VoterChange::Kind::TransferLeadership);
  EXPECT_EQ(next().member, MemberId(3));
  die(3);
  EXPECT_EQ(next().kind, VoterChange::Kind::None);
  EXPECT_THAT(next().reason, ::testing::HasSubstr("no other node can take over"));
}

}  // namespace
}  // namespace clusterkit
