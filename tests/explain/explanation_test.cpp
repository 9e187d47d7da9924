// What explanations say in each situation, and that it then comes true.
#include "base/cluster_generation.hpp"
#include "cluster/apply/restored_state.hpp"
#include "controller/planning/plan_cache.hpp"
#include "explain/past.hpp"
#include "explain/simulation.hpp"
#include "explain/situation_fixture.hpp"

namespace clusterkit::test {
namespace {

using explain::Explanation;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

std::string allWords(const Explanation& explanation) {
  std::string text = explanation.summary;
  for (const std::string& reason : explanation.reasons) text += "\n" + reason;
  for (const explain::Wait& wait : explanation.waiting)
    text += "\nwaits: " + wait.what + " => " + wait.remedy;
  return text;
}
std::string why(const ClusterSim& sim, PartitionId partition) {
  return allWords(explainPartition(situationIn(sim), partition));
}
std::string whyNode(const ClusterSim& sim, std::uint64_t n) {
  return allWords(explainNode(situationIn(sim), sim.node(n)));
}

TEST(Explain, AClusterAtRestWaitsForNothing) {
  const ClusterSim sim(newestOptions(), 4);
  EXPECT_THAT(why(sim, firstLedBy(sim, 2)),
              AllOf(HasSubstr("node-2 became its primary in the rebalance that gives"),
                    HasSubstr("node-2 has weight 1 of 4"), Not(HasSubstr("waits"))));
  EXPECT_THAT(whyNode(sim, 4), AllOf(HasSubstr("copies of 16 of 32 partitions, and is the primary of 8"),
                                     HasSubstr("is a learner"), HasSubstr("4 nodes with max_voters=5 have 3"),
                                     Not(HasSubstr("waits"))));
}

TEST(Explain, TellsThatOwnersWithTheFollowedServiceArePreferred) {
  ClusterSim sim(newestOptions(), 3);
  ASSERT_TRUE(sim.apply(SetRebalancePolicy{{.follow = "kv"}}).applied());
  EXPECT_THAT(whyNode(sim, 3), Not(HasSubstr("service kv")));
  ServiceRecord service;
  service.node = "node-2";
  service.spec.service = service.spec.id = "kv";
  ASSERT_TRUE(sim.apply(RegisterService{service}).applied());
  sim.run(seconds(1));
  EXPECT_THAT(why(sim, firstLedBy(sim, 2)),
              AllOf(HasSubstr("Owners with the service kv are primary"), Not(HasSubstr("waits"))));
  EXPECT_THAT(whyNode(sim, 3), HasSubstr("node-3 does not have the service kv"));
}

TEST(Explain, TellsTheFailoverAndWhenTheGraceEnds) {
  ClusterSim sim(newestOptions(), 3);
  const PartitionId partition = firstLedBy(sim, 2);
  sim.kill(2);
  sim.runUntil([&] { return sim.node(2).status == NodeStatus::Suspect; }, seconds(5));
  EXPECT_THAT(why(sim, partition), HasSubstr("node-2 does not respond to the leader"));
  sim.runUntil([&] { return sim.node(2).status == NodeStatus::Down; }, seconds(5));
  sim.run(seconds(3));
  EXPECT_THAT(why(sim, partition),
              AllOf(HasSubstr("1 of 2 live copies"), HasSubstr("by a failover from node-2"),
                    HasSubstr("grace period of 10s, which ends in about 7s")));
  EXPECT_EQ(explainPartition(situationIn(sim), partition).waiting.at(0).since, sim.node(2).absentSince);
  sim.run(milliseconds(7500));
  EXPECT_THAT(why(sim, partition), AllOf(HasSubstr("node-2 lost its copy"), Not(HasSubstr("waits"))));
  EXPECT_THAT(whyNode(sim, 2), HasSubstr("gets its share when it is back"));
}

TEST(Explain, ReusesTheLeadersPlanEvenAfterASimulation) {
  const ClusterSim sim(newestOptions(), 4);
  PlanCache cache;
  const auto leaders = cache.get(sim.controller.planInput(sim.nowPair()));
  std::shared_ptr<const RebalancePlan> used;
  explain::Situation situation = situationIn(sim);
  situation.plans = [&](const PlanInput& input) { return used = cache.getWithoutKeeping(input); };
  simulate(situation, {});
  EXPECT_EQ(used, leaders);
  simulate(situation, {.add = {{"node-5"}}});
  EXPECT_NE(used, leaders);
  explainNode(situation, sim.node(2));
  EXPECT_EQ(used, leaders);
}

TEST(Explain, PredictsNoCopiesWhileAMassFailureDelaysThem) {
  ClusterSim sim(newestOptions(), 3);
  sim.kill(2);
  sim.runUntil([&] { return sim.node(2).status == NodeStatus::Down; }, seconds(10));
  explain::Situation situation = situationIn(sim);
  situation.now += seconds(60);
  EXPECT_THAT(allWords(explainNode(situation, sim.node(2))), HasSubstr("node-2 gives"));
  situation.news.massFailure = MassFailure{{MemberId(2)}, situation.now + seconds(30)};
  EXPECT_THAT(
      allWords(explainNode(situation, sim.node(2))),
      AllOf(HasSubstr("mass_failure_grace, which ends in about 30s"), Not(HasSubstr("node-2 gives"))));
}

TEST(Explain, TellsWhenPrimariesGoBack) {
  ClusterSim sim(newestOptions(), 3);
  sim.restart(2);
  sim.run(seconds(1));
  EXPECT_THAT(whyNode(sim, 2), HasSubstr("even_after is off"));
  sim.apply(SetRebalancePolicy{{.evenAfter = seconds(30)}});
  sim.run(seconds(9));
  EXPECT_THAT(whyNode(sim, 2), HasSubstr("up and in sync for 30s (even_after), at the earliest in about 2"));
  sim.run(seconds(19));
  EXPECT_EQ(sim.primariesOf(2), 0U);
  sim.run(seconds(2));
  EXPECT_THAT(why(sim, firstLedBy(sim, 2)), HasSubstr("a rebalance that evens out the primaries"));
}

TEST(Explain, FollowsARebalanceThatIsPlannedThrottledPausedAndCancelled) {
  ClusterSim sim(newestOptions(HandoffMode::Acknowledged), 2);
  runAndCopy(sim, seconds(3));
  sim.join(3);
  EXPECT_THAT(whyNode(sim, 3), HasSubstr("is joining"));
  sim.run(milliseconds(100));
  EXPECT_THAT(whyNode(sim, 3), AllOf(HasSubstr("In the next rebalance node-3 gets 2"),
                                     HasSubstr("have not changed for 200ms")));
  sim.run(seconds(1));
  const PartitionId running = sim.state().handoffs.first()->value.partition,
                    pending = sim.state().pendingMoves.first()->value.partition;
  EXPECT_THAT(why(sim, running),
              HasSubstr("until node-3 has reported the data, or handoff_timeout expires in about 5m"));
  EXPECT_THAT(why(sim, pending), HasSubstr("at most 8 moves at a time"));
  EXPECT_THAT(whyNode(sim, 3), HasSubstr("has not reported a complete copy"));
  sim.apply(ControlRebalance{{}, ControlRebalance::Action::Pause});
  EXPECT_THAT(why(sim, pending), HasSubstr("is paused. => clusterkit rebalance resume"));
  EXPECT_EQ(explainPartition(situationIn(sim), pending).waiting.at(0).since, sim.nowPair().wall);
  sim.apply(ControlRebalance{{}, ControlRebalance::Action::Cancel});
  sim.run(seconds(1));
  EXPECT_THAT(why(sim, pending), HasSubstr("the last rebalance was cancelled"));
}

TEST(Explain, AnnouncesTheRebalanceThatADrainOrASettingBeginsAfterACancellation) {
  for (const CommandBody& change : {CommandBody(DrainNode{MemberId(2)}),
                                    CommandBody(SetClusterSettings{{.replicationFactor = 3}, {1}})}) {
    ClusterSim sim(newestOptions(HandoffMode::Acknowledged), 2);
    runAndCopy(sim, seconds(3));
    sim.join(3);
    sim.run(seconds(1));
    sim.apply(ControlRebalance{{}, ControlRebalance::Action::Cancel});
    sim.run(seconds(1));
    EXPECT_THAT(whyNode(sim, 3), HasSubstr("the last rebalance was cancelled"));
    sim.apply(change);
    EXPECT_THAT(whyNode(sim, 3), HasSubstr("The rebalance begins when"));
    sim.run(seconds(1));
    EXPECT_TRUE(sim.state().rebalance);
  }
}

TEST(Explain, NamesTheApplicationThatASafePartitionWaitsFor) {
  ClusterSim sim(newestOptions(HandoffMode::Safe), 3);
  EXPECT_THAT(why(sim, sim.state().handoffs.first()->value.partition),
              HasSubstr("takes over only when its application store reports a complete copy"));
  runAndCopy(sim, seconds(5));
  sim.join(4);
  sim.join(5);
  sim.apply(SetClusterSettings{{.replicationFactor = 1}, {1}});
  runAndCopy(sim, seconds(5));
  const PartitionId partition = firstLedBy(sim, 2);
  sim.kill(2);
  sim.run(seconds(20));
  EXPECT_THAT(why(sim, partition),
              AllOf(HasSubstr("is offline"), HasSubstr("waits for the application store of node-2"),
                    HasSubstr("--lose-writes")));
  EXPECT_THAT(whyNode(sim, 2), HasSubstr("Only node-2 has all writes"));
}

TEST(Explain, NamesPinsZonesDrainsAndTooFewNodes) {
  ClusterSim sim(newestOptions(HandoffMode::Immediate, 3));
  EXPECT_THAT(why(sim, PartitionId(0)), Not(HasSubstr("needs 3 copies")));
  sim.join(2, "b");
  sim.run(seconds(3));
  EXPECT_THAT(why(sim, PartitionId(0)), HasSubstr("needs 3 copies, and has 2 nodes"));
  sim.join(3, "b");
  sim.run(seconds(3));
  const PartitionId partition = firstLedBy(sim, 1);
  EXPECT_THAT(why(sim, partition), HasSubstr("zones (none) and b: the cluster has no further zone"));
  sim.apply(PinPrimary{partition, "node-2"});
  EXPECT_THAT(why(sim, partition),
              AllOf(HasSubstr("pinned its primary to node-2"), HasSubstr("for the new pin begins")));
  sim.run(seconds(1));
  sim.apply(DrainNode{MemberId(2)});
  EXPECT_THAT(whyNode(sim, 2),
              AllOf(HasSubstr("clusterkit undrain node-2"), HasSubstr("gives 32 copies up")));
  EXPECT_EQ(explainNode(situationIn(sim), sim.node(2)).since, sim.nowPair().wall);
  sim.run(seconds(5));
  EXPECT_THAT(why(sim, partition),
              HasSubstr("goes to node-2 for its pin when that node may own partitions again"));
}

TEST(Explain, KnowsWhenAnOperatorActedAfterWritesHaveFilledTheHistory) {
  ClusterSim sim(newestOptions(), 4);
  const PartitionId partition = firstLedBy(sim, 1);
  sim.apply(PinPrimary{partition, "node-1"});
  const WallTime pinned = sim.nowPair().wall;
  sim.run(seconds(1));
  sim.apply(DrainNode{MemberId(2)});
  const WallTime drained = sim.nowPair().wall;
  for (std::uint32_t i = 0; i < sim.state().facts->eventsRetain; ++i) sim.apply(SetValue{"k", "v", {}});
  EXPECT_EQ(explainNode(situationIn(sim), sim.node(2)).since, drained);
  EXPECT_EQ(explain::timeOfEntry(sim.state(), sim.state().findPin(partition)->pinnedAt), pinned);
}

TEST(Explain, SaysWhatIsNotKnown) {
  explain::Situation situation = situationIn(ClusterSim({}, 2));
  situation.membership.leader = {};
  EXPECT_THAT(allWords(explainPartition(situation, PartitionId(0))), HasSubstr("knows no leader"));
}

class ExplainGrant : public testing::Test {
 protected:
  ExplainGrant() { sim_.apply(SetGroup{.group = "mail", .partitions = 2U, .grace = seconds(30)}); }
  Explanation explained(const explain::Situation& situation) const {
    const ClusterState& state = situation.state;
    return explainGroupPartition(situation, *state.groups.find("mail"),
                                 *state.findPartition("mail", "partition-0"));
  }
  // A second later; `since` is the moment before.
  std::string words(bool justChanged = true) {
    const WallTime before = sim_.nowPair().wall;
    sim_.run(seconds(1));
    const Explanation explanation = explained(situationIn(sim_));
    if (justChanged) {
      EXPECT_EQ(explanation.since, before) << explanation.summary;
    }
    return allWords(explanation);
  }
  void join(const std::string& worker) { sim_.apply(ReportWorker{"mail", worker, "1"}); }
  void give(const std::string& worker, bool byLoad = false) {
    sim_.apply(AssignPartitions{"mail", {{"partition-0", worker}}, {}, byLoad});
  }

  ClusterSim sim_{newestOptions()};
};

TEST_F(ExplainGrant, SaysWhyAPartitionIsFree) {
  EXPECT_THAT(words(), HasSubstr("No worker of the group runs"));
  join("ann");
  EXPECT_THAT(words(false), HasSubstr("The first plan waits"));
  sim_.apply(ControlWorker{"mail", "ann"});
  EXPECT_THAT(words(false), HasSubstr("clusterkit group undrain mail ann"));
}

TEST_F(ExplainGrant, FollowsAPartitionFromWorkerToWorker) {
  join("ann");
  join("bob");
  give("ann");
  EXPECT_THAT(words(), AllOf(HasSubstr("held by the worker ann"), HasSubstr("ann holds 1 of 2"),
                             Not(HasSubstr("waits"))));
  give("bob", true);
  EXPECT_THAT(words(), AllOf(HasSubstr("has been told to release it for bob"),
                             HasSubstr("even out the loads"), HasSubstr("release_timeout=1m")));
  sim_.apply(EndWorker{"mail", "ann", "1"});
  EXPECT_THAT(words(),
              AllOf(HasSubstr("held by the worker bob"), HasSubstr("by the loads that workers report")));
  sim_.apply(EndWorker{"mail", "bob", "1"});
  EXPECT_THAT(words(), AllOf(HasSubstr("reserved for bob"), HasSubstr("grace=30s, which ends in about 29s")));
  join("cid");
  sim_.apply(PinPartition{"mail", "partition-0", "cid"});
  sim_.apply(EndWorker{"mail", "cid", "1"});
  EXPECT_THAT(words(false),
              AllOf(HasSubstr("pinned it to cid"), HasSubstr("Start a worker with the id cid")));
}

TEST_F(ExplainGrant, NamesTheWaitAfterARestore) {
  explain::Situation situation = situationIn(sim_);
  situation.state = restoredState(
      sim_.state(), {*nextGeneration(sim_.state().facts->id, 1), MemberId(1), {}, {}, situation.now});
  EXPECT_THAT(allWords(explained(situation)), AllOf(HasSubstr("max_ttl=1m, which ends in about 60s"),
                                                    HasSubstr("clusterkit group resume mail")));
}

}  // namespace
}  // namespace clusterkit::test
