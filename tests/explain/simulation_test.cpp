// A simulation says what the cluster then really does.
#include "explain/simulation.hpp"

#include "explain/sentences.hpp"
#include "explain/situation_fixture.hpp"

namespace clusterkit::test {
namespace {

using explain::Simulation;
using explain::WhatIf;
using testing::Contains;
using testing::HasSubstr;

void expectMapOf(const Simulation& simulation, const ClusterState& before, const ClusterState& after) {
  std::map<PartitionId, std::vector<NodeId>> simulated, real;
  for (const Simulation::Move& move : simulation.moves) simulated[move.partition] = move.to;
  for (PartitionId p; before.partitions->contains(p); ++p.value)
    if (!std::ranges::equal(before.partitions->ownersOf(p), after.partitions->ownersOf(p)))
      real[p] = explain::idsOf(after, after.partitions->ownersOf(p));
  EXPECT_FALSE(real.empty());
  EXPECT_EQ(simulated, real);
}

// node-1 to node-6 in the zones "", b, c, a, b, c.
class SimulatedForReal : public testing::TestWithParam<HandoffMode> {
 protected:
  SimulatedForReal() {
    for (std::uint64_t n = 2; n <= 6; ++n) sim_.join(n, std::string(1, "cab"[n % 3]));
    runAndCopy(sim_, seconds(10));
  }
  void expectSameMoves(const WhatIf& changes, const std::function<void()>& forReal) {
    const explain::Situation before = situationIn(sim_);
    const Simulation simulation = simulate(before, changes);
    EXPECT_EQ(stateHash(before.state), stateHash(sim_.state()));
    forReal();
    runAndCopy(sim_, seconds(30));
    expectMapOf(simulation, before.state, sim_.state());
  }

  ClusterSim sim_{newestOptions(GetParam(), 3)};
};

TEST_P(SimulatedForReal, AddingAndRemovingGiveTheSameMoves) {
  expectSameMoves({.remove = {"node-3"}, .add = {{"node-7", 2, "b"}}}, [this] {
    NodeSpec spec = ClusterSim::spec(7);
    spec.weight = 2;
    spec.zone = "b";
    spec.version = sim_.node(1).spec.version;
    sim_.apply(AddNode{spec});
    sim_.apply(RemoveNode{MemberId(3)});
  });
}

TEST_P(SimulatedForReal, AnAddedNodeRunsTheFollowedServiceIfOthersDo) {
  SetRebalancePolicy follow{*sim_.state().rebalancePolicy};
  follow.policy.follow = "kv";
  ASSERT_TRUE(sim_.apply(follow).applied());
  const WhatIf changes{.add = {{"node-7", 1, "b"}}};
  const auto primariesOfAdded = [&] {
    runAndCopy(sim_, seconds(10));
    return simulate(situationIn(sim_), changes).nodes.back().after.primaries;
  };
  const auto share = primariesOfAdded();
  EXPECT_GT(share, 0U);
  EXPECT_LE(share, sim_.map().partitionCount() / 7 + 1);
  ServiceRecord service;
  service.spec.service = service.spec.id = "kv";
  for (std::uint64_t n = 1; n <= 6; ++n) {
    service.node = ClusterSim::spec(n).id;
    ASSERT_TRUE(sim_.apply(RegisterService{service}).applied());
  }
  EXPECT_EQ(primariesOfAdded(), share);
}

TEST_P(SimulatedForReal, AFailureGivesTheSameMoves) {
  expectSameMoves({.fail = {"node-2"}}, [this] { sim_.kill(2); });
}

// Which partition goes where depends on the order in which the leader notices the deaths.
TEST_P(SimulatedForReal, AFailedZoneGivesTheSameShares) {
  const Simulation simulation = simulate(situationIn(sim_), {.failZones = {"b"}});
  EXPECT_EQ(simulation.copiesMoved, sim_.copiesOf(2) + sim_.copiesOf(5));
  sim_.kill(2);
  sim_.kill(5);
  runAndCopy(sim_, seconds(30));
  for (std::uint64_t n = 1; n <= 6; ++n) {
    EXPECT_EQ(simulation.nodes[n - 1].after.copies, sim_.copiesOf(n)) << n;
    EXPECT_EQ(simulation.nodes[n - 1].after.primaries, sim_.primariesOf(n)) << n;
  }
}

TEST_P(SimulatedForReal, ANodeThatIsDownAlreadyStaysDown) {
  sim_.kill(4);
  runAndCopy(sim_, seconds(3));
  expectSameMoves({}, [] {});
}

INSTANTIATE_TEST_SUITE_P(Modes, SimulatedForReal,
                         testing::Values(HandoffMode::Immediate, HandoffMode::Acknowledged,
                                         HandoffMode::Safe));

TEST(WhatIf, NamesThePartitionsThatLoseCopies) {
  const ClusterSim sim(newestOptions(), 5);
  const Simulation simulation = simulate(situationIn(sim), {.fail = {"node-1", "node-2"}});
  std::vector<PartitionId> offline, last;
  for (PartitionId p; sim.map().contains(p); ++p.value) {
    const int lost = (sim.map().owns(MemberId(1), p) ? 1 : 0) + (sim.map().owns(MemberId(2), p) ? 1 : 0);
    if (lost > 0) (lost == 2 ? offline : last).push_back(p);
  }
  EXPECT_FALSE(offline.empty());
  EXPECT_EQ(simulation.offline, offline);
  EXPECT_EQ(simulation.lastCopies, last);
  EXPECT_THAT(simulation.findings, Contains(HasSubstr("they go to other nodes without their data")));
  EXPECT_EQ(simulation.nodes[0].change, "failed");
  EXPECT_EQ(simulation.nodes[0].after.copies, 0U);
}

TEST(WhatIf, MovesNothingWithoutAMajorityUnlessAnEngineHasTheQuorum) {
  ClusterSimOptions options = newestOptions(HandoffMode::Immediate, 3);
  const WhatIf two{.fail = {"node-1", "node-2"}};
  const Simulation stuck = simulate(situationIn(ClusterSim(options, 3)), two);
  EXPECT_THAT(stuck.summary, HasSubstr("No majority"));
  EXPECT_TRUE(stuck.moves.empty());
  options.quorumOutside = true;
  EXPECT_EQ(simulate(situationIn(ClusterSim(options, 3)), two).nodes[2].after.primaries, 32U);
}

TEST(WhatIf, SaysHowLongTheControllerWaitsBeforeItCopies) {
  for (const std::vector<NodeId>& failing : {std::vector<NodeId>{"node-5"}, {"node-4", "node-5"}}) {
    ClusterSim sim(newestOptions(HandoffMode::Immediate, 3), 5);
    SetRebalancePolicy brake{*sim.state().rebalancePolicy};
    brake.policy.massFailureGrace = seconds(90);
    ASSERT_TRUE(sim.apply(brake).applied());
    const Simulation simulation = simulate(situationIn(sim), {.fail = failing});
    const bool isMassFailure = failing.size() > 1;
    EXPECT_THAT(simulation.summary,
                HasSubstr(isMassFailure ? "starting in about 90s" : "starting in about 10s"));
    EXPECT_THAT(simulation.findings, Contains(HasSubstr("is a mass failure")).Times(isMassFailure ? 1 : 0));

    const auto survivingCopies = [&sim] { return sim.copiesOf(1) + sim.copiesOf(2) + sim.copiesOf(3); };
    const std::size_t before = survivingCopies();
    sim.kill(5);
    if (isMassFailure) sim.kill(4);
    sim.run(simulation.firstCopyAfter);
    EXPECT_EQ(survivingCopies(), before);
    sim.run(seconds(5));
    EXPECT_GT(survivingCopies(), before);
  }
}

TEST(WhatIf, SaysThatAPausedRebalanceMustBeResumed) {
  ClusterSim sim(newestOptions(HandoffMode::Acknowledged), 3);
  runAndCopy(sim, seconds(10));
  sim.join(4);
  sim.run(seconds(2));
  ASSERT_TRUE(sim.apply(ControlRebalance{{}, ControlRebalance::Action::Pause}).applied());
  EXPECT_THAT(simulate(situationIn(sim), {}).summary, HasSubstr("once the rebalance is resumed"));
}

TEST(WhatIf, StartsFromTheNodesThatAreSilent) {
  explain::Situation situation = situationIn(ClusterSim(newestOptions(HandoffMode::Immediate, 3), 3));
  situation.membership.leader = {};
  situation.silent = {MemberId(2), MemberId(3)};
  EXPECT_EQ(simulate(situation, {}).lastCopies.size(), 32U);
  const Simulation last = simulate(situation, {.fail = {"node-1"}});
  EXPECT_THAT(last.summary,
              testing::AllOf(HasSubstr("No majority"), HasSubstr("32 partitions would be offline")));
  EXPECT_THAT(last.findings, Contains(HasSubstr("assumed to have failed: node-2 and node-3")));
  EXPECT_THAT(explainNode(situation, *situation.state.findNode(MemberId(2))).summary,
              HasSubstr("node-2 does not respond"));
  EXPECT_THAT(explainPartition(situation, PartitionId(0)).summary, HasSubstr("1 of 3 live copies"));
}

TEST(WhatIf, DrainsANodeWhoseRemovalIsRefusedForLastCopies) {
  const ClusterSim sim(newestOptions(HandoffMode::Immediate, 1), 3);
  const Simulation simulation = simulate(situationIn(sim), {.remove = {"node-1"}});
  EXPECT_THAT(simulation.findings, Contains(HasSubstr("clusterkit drain node-1")));
  EXPECT_TRUE(simulation.offline.empty());
  EXPECT_EQ(simulation.copiesMoved, sim.copiesOf(1));
}

TEST(WhatIf, SaysThatDataIsLostWhenItsOnlyOwnerFailsAndIsRemoved) {
  for (const HandoffMode mode : {HandoffMode::Immediate, HandoffMode::Safe}) {
    ClusterSim sim(newestOptions(mode, 1), 3);
    runAndCopy(sim, seconds(10));
    const Simulation simulation = simulate(situationIn(sim), {.remove = {"node-3"}, .fail = {"node-3"}});
    const std::string lost = explain::countOf(sim.copiesOf(3), "partition");
    EXPECT_THAT(simulation.summary, HasSubstr("the data of " + lost + " would be lost."));
    EXPECT_THAT(simulation.findings, Contains(HasSubstr(lost + " would have no owner left")));
    EXPECT_THAT(simulation.findings, testing::Not(Contains(HasSubstr("would have no live copy"))));
  }
}

TEST(WhatIf, ComesToRestWithAHundredNodes) {
  ClusterSim sim(newestOptions(HandoffMode::Safe, 3, 1024));
  sim.run(seconds(1));
  WhatIf changes;
  for (int n = 2; n <= 100; ++n)
    changes.add.push_back({"node-" + std::to_string(n), 1, std::to_string(n % 4)});
  const Simulation simulation = simulate(situationIn(sim), changes);
  EXPECT_THAT(simulation.findings, testing::Not(Contains(HasSubstr("cut short"))));
  for (const Simulation::Node& node : simulation.nodes)
    EXPECT_THAT(node.after.copies, testing::AnyOf(30U, 31U)) << node.id;
}

TEST(WhatIf, RefusesWrongNamesAndTooMany) {
  const explain::Situation situation = situationIn(ClusterSim(newestOptions(), 2));
  const auto expectRefusal = [&](const WhatIf& changes, const char* line) {
    EXPECT_THAT([&] { simulate(situation, changes); },
                testing::ThrowsMessage<std::invalid_argument>(HasSubstr(line)));
  };
  expectRefusal({.remove = {"nod-2"}}, "there is no node 'nod-2'; did you mean 'node-2'?");
  expectRefusal({.fail = {"x"}}, "there is no node 'x'; the cluster has node-1 and node-2");
  expectRefusal({.failZones = {"b"}}, "there is no zone 'b'; the cluster has none");
  expectRefusal({.add = {{"node-2"}}}, "there is a node 'node-2' already");
  expectRefusal({.add = {{"a"}, {"a"}}}, "node 'a' is named twice");
  expectRefusal({.add = {{"a", 2'000'000}}}, "a weight may be 1000000 at most");
  expectRefusal({.remove = std::vector<NodeId>(201)}, "at most 200 nodes");
}

}  // namespace
}  // namespace clusterkit::test
