#include "controller/members/voter_balance.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "cluster_sim.hpp"

namespace clusterkit {
namespace {

using std::chrono::seconds;
using test::ClusterSim;
using test::ClusterSimOptions;
using Kind = VoterChange::Kind;
using ::testing::HasSubstr;

constexpr auto kKeep = RemoveNode::Consent::KeepLastCopies;
constexpr auto kLose = RemoveNode::Consent::LoseLastCopies;

// A cluster whose controller has done its work, at rest.
struct AtRest {
  explicit AtRest(std::uint64_t nodes, std::uint32_t maxVoters = 5) : sim(options(maxVoters)) {
    for (std::uint64_t n = 2; n <= nodes; ++n) sim.join(n, "zone-" + std::to_string(n % 3));
    sim.run(seconds(3));
  }
  static ClusterSimOptions options(std::uint32_t maxVoters) {
    ClusterSimOptions o;
    o.maxVoters = maxVoters;
    return o;
  }
  VoterChange next() const {
    return nextVoterChange(sim.consensus, sim.state(), sim.state().facts->maxVoters);
  }
  Vote vote(std::uint64_t n) const { return sim.consensus.find(ClusterSim::member(n))->vote; }
  ClusterSim sim;
};

TEST(VoterBalance, TheNumberOfVotersIsOddAndLimited) {
  const std::size_t wanted[] = {0, 1, 1, 3, 3, 5, 5, 5, 5};
  for (std::uint64_t nodes = 1; nodes <= 8; ++nodes)
    EXPECT_EQ(AtRest(nodes).sim.voters(), wanted[nodes]) << nodes;
  EXPECT_EQ(AtRest(6, 4).sim.voters(), 3u) << "an even limit is rounded down";
  EXPECT_EQ(AtRest(3, 1).sim.voters(), 1u);
}

TEST(VoterBalance, AddsANodeThatIsDownOnlyAfterAChangeOfConsensus) {
  AtRest cluster(2);
  const MemberId absent = ClusterSim::member(2);
  ASSERT_TRUE(cluster.sim.apply(SetNodeStatus{absent, 0, NodeStatus::Down, {}, {}, {}}).applied());
  std::erase_if(cluster.sim.consensus.members, [&](const ConsensusMember& m) { return m.member == absent; });
  EXPECT_EQ(cluster.next().kind, Kind::None);
  cluster.sim.consensus.addsAbsentNodes = true;
  EXPECT_EQ(cluster.next().kind, Kind::AddLearner);
  EXPECT_EQ(cluster.next().member, absent);
}

TEST(VoterBalance, ALearnerThatIsBehindIsNotPromoted) {
  AtRest cluster(3);
  for (ConsensusMember& m : cluster.sim.consensus.members) {
    if (m.member != ClusterSim::member(1)) m = {m.member, Vote::Learner, CatchUp::Behind};
  }
  EXPECT_EQ(cluster.next().kind, Kind::None);
  cluster.sim.consensus.members[1].catchUp = CatchUp::CaughtUp;
  EXPECT_EQ(cluster.next().kind, Kind::None) << "two voters would be no better than one";
  cluster.sim.consensus.members[2].catchUp = CatchUp::CaughtUp;
  EXPECT_EQ(cluster.next().kind, Kind::Promote);
}

TEST(VoterBalance, WhoHoldsWhatWasCommittedAMomentAgoHasCaughtUpHoweverMuchIsUnderWay) {
  EXPECT_EQ(catchUpOf(LogIndex(100), LogIndex(356)), CatchUp::CaughtUp);
  EXPECT_EQ(catchUpOf(LogIndex(100), LogIndex(357)), CatchUp::Behind);
  EXPECT_EQ(catchUpOf(LogIndex(100), LogIndex(5000), LogIndex(100)), CatchUp::CaughtUp);
  EXPECT_EQ(catchUpOf(LogIndex(100), LogIndex(5000), LogIndex(101)), CatchUp::Behind);
  EXPECT_EQ(catchUpOf(LogIndex(), LogIndex(1), LogIndex()), CatchUp::Behind) << "it has nothing yet";
}

TEST(VoterBalance, ADeadVoterIsReplacedByALiveLearnerPromotingFirst) {
  AtRest cluster(4);
  std::uint64_t victim = 0, learner = 0;
  for (std::uint64_t n = 2; n <= 4; ++n) (cluster.vote(n) == Vote::Voter ? victim : learner) = n;
  cluster.sim.voterChanges.clear();
  cluster.sim.kill(victim);
  cluster.sim.run(seconds(4));
  ASSERT_EQ(cluster.sim.voterChanges.size(), 2u);
  EXPECT_EQ(cluster.sim.voterChanges[0].kind, Kind::Promote);
  EXPECT_EQ(cluster.sim.voterChanges[0].member, ClusterSim::member(learner));
  EXPECT_EQ(cluster.sim.voterChanges[1].kind, Kind::Demote);
  EXPECT_EQ(cluster.sim.voterChanges[1].member, ClusterSim::member(victim));
}

// Found by the simulation (seed 17333): of the two voters that were left one lost its disk, while the third
// would have come back with its own.
TEST(VoterBalance, ADeadVoterKeepsItsVoteWhileTheLearnerThatIsToTakeItDoesNotAnswer) {
  AtRest cluster(4);
  std::uint64_t victim = 0;
  MemberId learner;
  for (std::uint64_t n = 2; n <= 4; ++n)
    cluster.vote(n) == Vote::Voter ? void(victim = n) : void(learner = ClusterSim::member(n));
  ASSERT_TRUE(cluster.sim.apply(SetNodeStatus{ClusterSim::member(victim), 0, NodeStatus::Down, {}, {}, {}})
                  .applied());
  for (ConsensusMember& member : cluster.sim.consensus.members)
    if (member.member == learner) member.contact = Contact::Silent;
  EXPECT_EQ(cluster.next().kind, Kind::None);
  EXPECT_THAT(cluster.next().reason, HasSubstr("does not respond"));
  for (ConsensusMember& member : cluster.sim.consensus.members)
    if (member.member == learner) member.contact = Contact::Heard;
  EXPECT_EQ(cluster.next().kind, Kind::Promote);
  EXPECT_EQ(cluster.next().member, learner);
}

// Nothing but what the leader hears has changed: no state, no status.
TEST(VoterBalance, AnHeirThatIsHeardAgainGetsTheVoteAtOnce) {
  AtRest cluster(4);
  std::uint64_t victim = 0;
  MemberId heir;
  for (std::uint64_t n = 2; n <= 4; ++n)
    cluster.vote(n) == Vote::Voter ? void(victim = n) : void(heir = ClusterSim::member(n));
  const auto heirIs = [&](Contact contact) {
    for (ConsensusMember& member : cluster.sim.consensus.members)
      if (member.member == heir) member.contact = contact;
    cluster.sim.controller.onConsensus(cluster.sim.consensus);
  };
  heirIs(Contact::Silent);
  cluster.sim.voterChanges.clear();
  cluster.sim.kill(victim);
  cluster.sim.run(seconds(4));
  ASSERT_TRUE(cluster.sim.voterChanges.empty());
  ASSERT_THAT(cluster.sim.controller.voterReason(), HasSubstr("does not respond"));
  heirIs(Contact::Heard);
  cluster.sim.run(seconds(1));
  ASSERT_FALSE(cluster.sim.voterChanges.empty());
  EXPECT_EQ(cluster.sim.voterChanges.front().kind, Kind::Promote);
  EXPECT_EQ(cluster.sim.voterChanges.front().member, heir);
}

// Found by the simulation (seed 18219), as above: here the heir was down as well.
TEST(VoterBalance, ADeadVoterThatIsDrainedKeepsItsVoteWhereTakingItAwayGainsNothing) {
  AtRest cluster(4);
  std::uint64_t drained = 0, learner = 0;
  for (std::uint64_t n = 2; n <= 4; ++n) (cluster.vote(n) == Vote::Voter ? drained : learner) = n;
  ASSERT_TRUE(cluster.sim.apply(DrainNode{ClusterSim::member(drained)}).applied());
  for (const std::uint64_t n : {drained, learner})
    ASSERT_TRUE(
        cluster.sim.apply(SetNodeStatus{ClusterSim::member(n), 0, NodeStatus::Down, {}, {}, {}}).applied());
  EXPECT_EQ(cluster.next().kind, Kind::None) << "two of two would be no better than two of three";
  EXPECT_THAT(cluster.next().reason, HasSubstr("keeps its vote until"));
}

TEST(VoterBalance, TwoDeadVotersOfFiveThatAreDrainedLoseTheirVotesBecauseThenTwoOfThreeDecide) {
  AtRest cluster(7);
  std::vector<std::uint64_t> voters, learners;
  for (std::uint64_t n = 2; n <= 7; ++n) (cluster.vote(n) == Vote::Voter ? voters : learners).push_back(n);
  ASSERT_EQ(voters.size(), 4u);
  for (const std::uint64_t n : {voters[0], voters[1]})
    ASSERT_TRUE(cluster.sim.apply(DrainNode{ClusterSim::member(n)}).applied());
  for (const std::uint64_t n : {voters[0], voters[1], learners[0], learners[1]})
    ASSERT_TRUE(
        cluster.sim.apply(SetNodeStatus{ClusterSim::member(n), 0, NodeStatus::Down, {}, {}, {}}).applied());
  EXPECT_EQ(cluster.next().kind, Kind::Demote);
}

TEST(VoterBalance, WithoutAReplacementADeadVoterKeepsItsVote) {
  AtRest cluster(3);
  cluster.sim.voterChanges.clear();
  cluster.sim.kill(2);
  cluster.sim.run(seconds(60));
  EXPECT_TRUE(cluster.sim.voterChanges.empty());
}

TEST(VoterBalance, VotersAreSpreadOverZones) {
  ClusterSimOptions options;
  options.maxVoters = 3;
  ClusterSim sim(options);
  const char* zones[] = {"", "", "a", "a", "a", "b"};
  for (std::uint64_t n = 2; n <= 5; ++n) sim.join(n, zones[n]);
  sim.run(seconds(3));
  std::set<std::string> covered;
  for (const ConsensusMember& m : sim.consensus.members) {
    if (m.vote == Vote::Voter) covered.insert(sim.state().findNode(m.member)->spec.zone);
  }
  EXPECT_EQ(covered.size(), 3u);
  const std::size_t changes = sim.voterChanges.size();
  sim.run(seconds(30));
  EXPECT_EQ(sim.voterChanges.size(), changes) << "at rest nothing changes";
}

// Found by the simulation (seed 2633): one voter was left of three, and its disk was lost.
TEST(VoterBalance, ADrainedVoterKeepsItsVoteWhileTheNodeThatWouldTakeItIsDown) {
  AtRest cluster(4);
  std::uint64_t drained = 0, learner = 0;
  for (std::uint64_t n = 2; n <= 4; ++n) (cluster.vote(n) == Vote::Voter ? drained : learner) = n;
  const auto id = [&](std::uint64_t n) {
    return std::string(cluster.sim.state().nodeIdOf(ClusterSim::member(n)));
  };
  cluster.sim.kill(learner);
  cluster.sim.run(seconds(4));
  ASSERT_TRUE(cluster.sim.apply(DrainNode{ClusterSim::member(drained)}).applied());
  cluster.sim.run(seconds(10));
  EXPECT_EQ(cluster.sim.voters(), 3u);
  EXPECT_EQ(cluster.vote(drained), Vote::Voter);
  EXPECT_THAT(cluster.next().reason, HasSubstr(id(drained) + " keeps its vote until node " + id(learner) +
                                               " can take it, or is removed"));
  cluster.sim.restart(learner);
  cluster.sim.run(seconds(10));
  EXPECT_EQ(cluster.sim.voters(), 3u);
  EXPECT_EQ(cluster.vote(learner), Vote::Voter);
  EXPECT_EQ(cluster.vote(drained), Vote::Learner);
  EXPECT_EQ(cluster.sim.state().findNode(ClusterSim::member(drained))->status, NodeStatus::Left);
}

TEST(VoterBalance, ALeaderThatIsDrainedHandsLeadershipOverFirst) {
  AtRest cluster(4);
  ASSERT_TRUE(cluster.sim.apply(DrainNode{ClusterSim::member(1)}).applied());
  const VoterChange promotion = cluster.next();
  EXPECT_EQ(promotion.kind, Kind::Promote);
  for (ConsensusMember& m : cluster.sim.consensus.members) m.vote = Vote::Voter;
  const VoterChange transfer = cluster.next();
  EXPECT_EQ(transfer.kind, Kind::TransferLeadership);
  EXPECT_NE(transfer.member, ClusterSim::member(1));
  cluster.sim.consensus.leader = transfer.member;
  const VoterChange demotion = cluster.next();
  EXPECT_EQ(demotion.kind, Kind::Demote);
  EXPECT_EQ(demotion.member, ClusterSim::member(1));
}

// Else each leads for a few milliseconds, and nobody ever finds out that the third one is dead.
TEST(VoterBalance, TwoThatLeaveDoNotHandTheLeadershipToEachOtherForEver) {
  AtRest cluster(3);
  for (ConsensusMember& m : cluster.sim.consensus.members)
    if (m.member == ClusterSim::member(3)) m.contact = Contact::Silent;
  ASSERT_TRUE(cluster.sim.apply(DrainNode{ClusterSim::member(1)}).applied());
  ASSERT_TRUE(cluster.sim.apply(DrainNode{ClusterSim::member(2)}).applied());
  int transfers = 0;
  for (; transfers < 10; ++transfers) {
    const VoterChange change = cluster.next();
    if (change.kind != Kind::TransferLeadership) break;
    cluster.sim.consensus.leader = change.member;
  }
  EXPECT_LE(transfers, 1);
}

TEST(VoterBalance, NothingIsDoneThatWouldCostTheQuorum) {
  AtRest cluster(3);
  // Node 3 is down, node 2 leaves: without its vote only one of two voters would live.
  ASSERT_TRUE(
      cluster.sim.apply(SetNodeStatus{ClusterSim::member(3), 0, NodeStatus::Down, {}, {}, {}}).applied());
  ASSERT_TRUE(cluster.sim.apply(DrainNode{ClusterSim::member(2)}).applied());
  const VoterChange change = cluster.next();
  EXPECT_EQ(change.kind, Kind::Demote);
  EXPECT_EQ(change.member, ClusterSim::member(3)) << "the dead vote goes first, then the other can";
  EXPECT_THAT(whyNotRemove(ClusterSim::member(2), kKeep, cluster.sim.consensus, cluster.sim.state()),
              HasSubstr("quorum"));
}

// It may have died under the leader before, which had no time to find out.
TEST(VoterBalance, AVoterThatTheLeaderDoesNotHearIsNotCountedOn) {
  AtRest cluster(3);
  for (ConsensusMember& member : cluster.sim.consensus.members)
    if (member.member == ClusterSim::member(3)) member.contact = Contact::Silent;
  ASSERT_EQ(cluster.sim.node(3).status, NodeStatus::Active);
  ASSERT_TRUE(cluster.sim.apply(DrainNode{ClusterSim::member(2)}).applied());
  const VoterChange change = cluster.next();
  EXPECT_EQ(change.kind, Kind::Demote);
  EXPECT_EQ(change.member, ClusterSim::member(3)) << "without node 2 its vote would be needed";
  EXPECT_THAT(whyNotRemove(ClusterSim::member(2), kKeep, cluster.sim.consensus, cluster.sim.state()),
              HasSubstr("quorum"));
}

TEST(VoterBalance, ALearnerThatDoesNotAnswerGetsNoVote) {
  AtRest cluster(2);
  ASSERT_EQ(cluster.sim.voters(), 1u);
  cluster.sim.join(3, "zone-0");
  cluster.sim.consensus.members.push_back({ClusterSim::member(3), Vote::Learner, CatchUp::CaughtUp});
  ASSERT_TRUE(
      cluster.sim.apply(SetNodeStatus{ClusterSim::member(3), 0, NodeStatus::Active, {}, {}, {}}).applied());
  ASSERT_EQ(cluster.next().kind, Kind::Promote);
  for (ConsensusMember& member : cluster.sim.consensus.members)
    if (member.vote == Vote::Learner) member.contact = Contact::Silent;
  EXPECT_FALSE(cluster.next()) << "the second voter would be one that does not vote";
}

TEST(VoterBalance, LeadershipIsHandedOnlyToAVoterThatDoesNotLead) {
  AtRest cluster(4);
  const auto why = [&](std::uint64_t n) {
    return whyNotTransfer(MemberId(n), cluster.sim.consensus, cluster.sim.state());
  };
  EXPECT_EQ(why(0), "");
  EXPECT_EQ(why(2), "");
  EXPECT_EQ(why(1), "node node-1 leads already");
  EXPECT_EQ(why(4), "node node-4 has no vote");
  AtRest alone(2);
  EXPECT_EQ(whyNotTransfer(MemberId(), alone.sim.consensus, alone.sim.state()), "no other node has a vote");
}

TEST(VoterBalance, RemovalOfTheLastNodeOrTheLastCopyIsRefusedWithTheReason) {
  const AtRest one(1);
  EXPECT_THAT(whyNotRemove(ClusterSim::member(1), kKeep, one.sim.consensus, one.sim.state()),
              HasSubstr("last one"));
  EXPECT_EQ(whyNotRemove(ClusterSim::member(9), kKeep, one.sim.consensus, one.sim.state()), "no such node");

  ClusterSimOptions options;
  options.replicationFactor = 1;
  ClusterSim sim(options);
  sim.join(2);
  sim.join(3);
  sim.run(seconds(3));
  const std::string why = whyNotRemove(ClusterSim::member(2), kKeep, sim.consensus, sim.state());
  EXPECT_THAT(why, HasSubstr("last live copy of"));
  EXPECT_THAT(why, HasSubstr("drain it first"));
  EXPECT_EQ(whyNotRemove(ClusterSim::member(2), kLose, sim.consensus, sim.state()), "");
}

TEST(VoterBalance, MembersThatTheStateDoesNotKnowAreRemovedAndNodesThatConsensusDoesNotKnowAreAdded) {
  AtRest cluster(3);
  cluster.sim.consensus.members.push_back({MemberId(77), Vote::Learner, CatchUp::Behind});
  EXPECT_EQ(cluster.next().kind, Kind::Remove);
  EXPECT_EQ(cluster.next().member, MemberId(77));
  EXPECT_EQ(cluster.next().reason, "member 000000000000004d was removed from the cluster");
  cluster.sim.consensus.members.pop_back();
  cluster.sim.join(4);
  EXPECT_EQ(cluster.next().kind, Kind::AddLearner);
  EXPECT_EQ(cluster.next().member, ClusterSim::member(4));
}

}  // namespace
}  // namespace clusterkit
