// Tests drains, stops and removals beside members that cannot write or are gone.
#include <gmock/gmock.h>

#include "cluster_sim.hpp"
#include "controller/liveness/write_watch.hpp"
#include "detector_sim.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;
using test::ClusterSim;
using testing::HasSubstr;

void failWritesOf(ClusterSim& sim, std::uint64_t n) {
  for (ConsensusMember& m : sim.consensus.members) m.failsWrites |= m.member == MemberId(n);
  sim.controller.onConsensus(sim.consensus);
}

// Carries out the changes after a drain, and returns the members at the end.
ConsensusView settleVoters(ConsensusView view, const ClusterState& state) {
  for (int step = 0; step < 10; ++step) {
    const VoterChange change = nextVoterChange(view, state, 5);
    if (!change) return view;
    ConsensusMember& member = *std::ranges::find(view.members, change.member, &ConsensusMember::member);
    if (change.kind == VoterChange::Kind::TransferLeadership) view.leader = member.member;
    member.vote = change.kind == VoterChange::Kind::Demote ? Vote::Learner : Vote::Voter;
    EXPECT_FALSE(member.vote == Vote::Voter && member.failsWrites);
    int lead = 0;
    for (const ConsensusMember& m : view.members)
      if (m.vote == Vote::Voter) lead += m.failsWrites ? -1 : 1;
    EXPECT_GT(lead, 0) << "no majority can write after step " << step;
  }
  ADD_FAILURE() << "the voters do not settle";
  return view;
}

TEST(DrainBesideABadDisk, KeepsAWritingMajorityAtEachStepForEveryPairOfNodes) {
  for (std::uint64_t nodes = 3; nodes <= 6; ++nodes)
    for (std::uint64_t drained = 1; drained <= nodes; ++drained) {
      ClusterSim sim({}, nodes);
      ASSERT_TRUE(sim.apply(DrainNode{MemberId(drained)}).applied());
      for (std::size_t bad = 0; bad < nodes; ++bad) {
        SCOPED_TRACE(testing::Message() << nodes << " nodes, drained " << drained << ", bad " << bad + 1);
        ConsensusView view = sim.consensus;
        view.members[bad].failsWrites = true;
        const bool heirIsBad = view.members[bad].vote == Vote::Learner;
        view = settleVoters(view, sim.state());
        EXPECT_TRUE(heirIsBad || view.find(MemberId(drained))->vote == Vote::Learner);
        EXPECT_TRUE(nodes % 2 == 0 || view.members[bad].vote == Vote::Learner);
      }
    }
}

TEST(OperatorGuards, DoNotRelyOnAMemberThatCannotWrite) {
  ClusterSim sim({}, 3);
  EXPECT_EQ(preferredSuccessor(sim.consensus, sim.state()), MemberId());
  failWritesOf(sim, 2);
  EXPECT_EQ(preferredSuccessor(sim.consensus, sim.state()), MemberId(3));
  EXPECT_THAT(sim.controller.whyNotTransfer(MemberId(2)), HasSubstr("cannot store writes"));
  EXPECT_THAT(sim.controller.whyNotRemove(MemberId(3), RemoveNode::Consent::LoseLastCopies),
              HasSubstr("no quorum"));
  EXPECT_THAT(sim.controller.judgeStop(sim.node(3)).reason, HasSubstr("node node-2 cannot store writes"));
  EXPECT_TRUE(sim.controller.judgeStop(sim.node(2)).canStop);
}

TEST(StopCheck, RefusesPermanentlyWhenTheClusterCanNeverSpareTheNode) {
  const ClusterSim single, pair({}, 2), oneCopy({.replicationFactor = 1, .rebalance = {}}, 3);
  EXPECT_TRUE(single.controller.judgeStop(single.node(1)).permanent);
  EXPECT_TRUE(pair.controller.judgeStop(pair.node(1)).permanent);
  EXPECT_TRUE(pair.controller.judgeStop(pair.node(2)).canStop);
  EXPECT_TRUE(oneCopy.controller.judgeStop(oneCopy.node(2)).permanent);
}

TEST(StopCheck, RefusesTheLastLiveOwnerUntilAnotherIsBack) {
  ClusterSim sim({.replicationFactor = 2, .rebalance = {}}, 5);
  const auto mayStop = [&sim] { return sim.controller.judgeStop(sim.node(1)); };
  const auto owners = sim.map().ownersOf(sim.map().ownedBy(MemberId(1)).front());
  const std::uint64_t other = std::ranges::max(owners).value;
  sim.kill(other);
  sim.run(3s);
  EXPECT_THAT(mayStop().reason, HasSubstr("last live owner"));
  EXPECT_FALSE(mayStop().permanent);
  sim.restart(other);
  sim.run(2s);
  EXPECT_TRUE(mayStop().canStop);
  sim.runAgain(other);
  sim.run(1s);
  EXPECT_FALSE(mayStop().canStop) << "the state does not know of that restart yet";
}

TEST(StopCheck, RefusesTheLastInSyncOwnerAndWaitsForHooks) {
  const ClusterSim sim({}, 3);
  StopEvidence evidence{[](const NodeRecord&) { return true; }};
  ClusterState state = sim.state();
  state.copies.set(BigEndianKey(PartitionId(7)), {PartitionId(7), {MemberId(2)}, {}, {}}, 0);
  EXPECT_THAT(judgeStop(sim.node(2), sim.consensus, state, evidence).reason,
              testing::EndsWith("owner of partition-7"));
  EXPECT_TRUE(judgeStop(sim.node(3), sim.consensus, state, evidence).canStop);
  state.copies.set(BigEndianKey(PartitionId(7)), {PartitionId(7), {MemberId(2)}, {}, {}, {}, true}, 0);
  EXPECT_FALSE(judgeStop(sim.node(2), sim.consensus, state, evidence).canStop)
      << "also before its first write";
  evidence.hooks.behind = AwaitedSink{MemberId(2), "copy"};
  EXPECT_THAT(judgeStop(sim.node(3), sim.consensus, state, evidence).reason,
              HasSubstr("partition changes: copy on node-2"));
}

TEST(WriteFailures, AreFoundByLagOrByADiskUnlessAllDisksAreSlow) {
  std::vector<WriteWatch::Sample> samples{
      {MemberId(1), true, LogIndex(9)}, {MemberId(2), true, LogIndex(9)}, {MemberId(3), true, LogIndex(8)}};
  WriteWatch watch;
  const auto thirdFailsAt = [&](Duration time) {
    watch.observe(samples, LogIndex(9), test::at(time));
    return watch.fails(MemberId(3));
  };
  EXPECT_FALSE(thirdFailsAt(0s));
  EXPECT_TRUE(watch.awaits(MemberId(3), LogIndex(9)));
  EXPECT_TRUE(thirdFailsAt(2s));
  EXPECT_FALSE(watch.awaits(MemberId(3), LogIndex(9)));
  for (WriteWatch::Sample& sample : samples) sample.diskDelay = 1500ms;
  EXPECT_FALSE(thirdFailsAt(3s));
  samples[2] = {MemberId(3), true, LogIndex(9), false, 4s};
  EXPECT_TRUE(thirdFailsAt(4s));
  samples[2] = {MemberId(3), true, LogIndex(9), true};
  EXPECT_TRUE(thirdFailsAt(5s));
  samples[2].diskFull = false;
  EXPECT_FALSE(thirdFailsAt(6s));
}

TEST(ReplacedNodes, MakeHealthCriticalOnlyBelowLevelFour) {
  ClusterSim sim({.maxVoters = 1, .rebalance = {.grace = 1s}}, 6);
  for (const std::uint64_t n : {4U, 5U, 6U}) {
    sim.kill(n);
    sim.run(5s);
  }
  EXPECT_EQ(sim.state().health.status, HealthStatus::Degraded);
  EXPECT_EQ(sim.state().health, computeHealth(sim.state()));
  ClusterState replayed = sim.state();
  replayed.level = kReplacedNodesLevel - 1;
  EXPECT_EQ(computeHealth(replayed).status, HealthStatus::Critical);
}

TEST(ReplacedNodes, AreRemovedOnceTheyHaveNeitherCopiesNorAVote) {
  ClusterSim sim({.rebalance = {}}, 4);
  ASSERT_TRUE(sim.apply(SetRebalancePolicy{{.removeAfter = 1s}, {kRemoveAfterOption}}).applied());
  sim.kill(2);
  sim.run(8s);
  EXPECT_EQ(sim.state().nodes.size(), 4U) << "it keeps its copies for the grace time";
  sim.run(8s);
  EXPECT_EQ(sim.consensus.members.size(), 3U);
  sim.kill(3);
  sim.run(20s);
  ASSERT_EQ(sim.state().nodes.size(), 3U) << "no other node can take its vote";
  const RemoveNode late{.member = MemberId(3), .ifAbsentIn = sim.node(3).incarnation};
  sim.restart(3);
  EXPECT_EQ(sim.apply(late).code, OutcomeCode::StaleNode);
}

TEST(ReplacedNodes, AreRemovedByANewLeaderAfterAnHourUnlessAPartitionWaits) {
  ClusterSim sim({.rebalance = {}}, 4);
  ASSERT_TRUE(sim.apply(SetRebalancePolicy{{.removeAfter = 72h}, {kRemoveAfterOption}}).applied());
  sim.kill(4);
  sim.run(15s);
  ClusterState state = sim.state();
  const Now start = sim.nowPair();
  DeadNodes dead;
  dead.observe(state, sim.consensus, start.steady);
  const auto removes = [&](Duration ledFor, Duration goneFor) {
    return dead.nextRemoval(state, sim.consensus, {start.steady + ledFor, start.wall + goneFor}).has_value();
  };
  EXPECT_FALSE(removes(1min, 100h));
  EXPECT_FALSE(removes(71h, 71h));
  EXPECT_TRUE(removes(1h, 72h));
  state.health.partitionsOffline = 1;
  EXPECT_FALSE(removes(100h, 100h));
}

TEST(FirstContact, AllowsForHandshakesWhenRoundTripsAreLong) {
  for (const Duration latency : {2ms, 150ms}) {
    test::DetectorSim sim(4);
    sim.detector.setVoters({MemberId(1), MemberId(2), MemberId(3)});
    sim.latency = latency;
    sim.dead.insert(MemberId(4));
    sim.run(2200ms);
    EXPECT_EQ(sim.detector.verdictOf(MemberId(4)), latency == 2ms ? Verdict::Down : Verdict::Unknown);
    EXPECT_TRUE(sim.runUntil(MemberId(4), Verdict::Down, 5s));
  }
}

}  // namespace
}  // namespace clusterkit
