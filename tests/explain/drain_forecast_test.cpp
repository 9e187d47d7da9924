// The forecast of a drain is compared with what the controller then does.
#include "explain/drain_forecast.hpp"

#include "explain/situation_fixture.hpp"

namespace clusterkit::test {
namespace {

using testing::HasSubstr;

explain::DrainForecast forecastFor(const ClusterSim& sim, std::uint64_t node) {
  return explain::forecastDrain(situationIn(sim), sim.node(node)).value();
}

// The leader of this cluster never changes, so its own drain counts as ended when only the transfer is left.
bool drainEnds(ClusterSim& sim, std::uint64_t node) {
  EXPECT_TRUE(sim.apply(DrainNode{MemberId(node)}).applied());
  runAndCopy(sim, seconds(15));
  const bool handsOver = sim.controller.wantedVoterChange().kind == VoterChange::Kind::TransferLeadership;
  return sim.node(node).status == NodeStatus::Left || (handsOver && sim.copiesOf(node) == 0);
}

void reconfigure(ClusterSim& sim, std::uint64_t node, std::uint32_t weight, bool mayVote) {
  NodeSpec spec = sim.node(node).spec;
  spec.weight = weight;
  spec.declinesVote = !mayVote;
  ASSERT_TRUE(sim.apply(UpdateNode{spec}).applied());
  runAndCopy(sim, seconds(3));
}

TEST(DrainForecast, CountsOnlyTheCopiesThatOtherNodesCanTake) {
  ClusterSim sim(newestOptions(HandoffMode::Immediate, 3), 4);
  const explain::DrainForecast moving = forecastFor(sim, 1);
  EXPECT_EQ(std::tuple(moving.partitions, moving.dropped, moving.copies), std::tuple(24U, 0U, 3U));
  reconfigure(sim, 4, 0, true);
  const explain::DrainForecast dropping = forecastFor(sim, 1);
  EXPECT_EQ(std::tuple(dropping.partitions, dropping.dropped, dropping.copies), std::tuple(32U, 32U, 2U));
  EXPECT_EQ(std::tuple(dropping.liveNodes, dropping.nodesThatMayFail), std::tuple(3U, 1U));
  EXPECT_EQ(dropping.waitsFor, "");
  EXPECT_TRUE(drainEnds(sim, 1));
  EXPECT_EQ(sim.map().ownersOf(PartitionId(0)).size(), dropping.copies);
}

TEST(DrainForecast, RefusesExactlyTheDrainsThatNeverEnd) {
  for (const std::uint64_t nodes : {2, 3})
    for (const std::uint32_t weight : {0, 1})
      for (const bool mayVote : {false, true}) {
        SCOPED_TRACE(testing::Message() << nodes << " nodes, weight " << weight << ", voter " << mayVote);
        ClusterSim sim(newestOptions(), nodes);
        for (std::uint64_t node = 2; node <= nodes; ++node) reconfigure(sim, node, weight, mayVote);
        const auto refusal = forecastFor(sim, 1).refusal;
        EXPECT_EQ(drainEnds(sim, 1), !refusal);
        if (!refusal) continue;
        EXPECT_EQ(refusal->code, OutcomeCode::LastNode);
        EXPECT_EQ(forecastFor(sim, 1).waitsFor, refusal->message);
      }
}

TEST(DrainForecast, NamesTheNodeThatMustReturnToTakeTheVote) {
  ClusterSim sim(newestOptions(), 4);
  sim.kill(4);
  runAndCopy(sim, seconds(3));
  EXPECT_EQ(forecastFor(sim, 4).refusal.value().code, OutcomeCode::IllegalTransition);
  EXPECT_THAT(forecastFor(sim, 2).waitsFor, HasSubstr("keeps its vote until node node-4 can take it"));
  EXPECT_FALSE(drainEnds(sim, 2));
}

TEST(DrainForecast, NeedsAMajorityThatResponds) {
  explain::Situation situation = situationIn(ClusterSim(newestOptions(), 3));
  situation.silent = {MemberId(3)};
  const NodeRecord& third = *situation.state.findNode(MemberId(3));
  EXPECT_THAT(explain::forecastDrain(situation, third).value().waitsFor, HasSubstr("does not respond"));
  situation.silent.insert(MemberId(2));
  EXPECT_FALSE(explain::forecastDrain(situation, third));
}

}  // namespace
}  // namespace clusterkit::test
