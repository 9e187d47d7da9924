// Data hooks change how partitions reach their owners, but not which owners those are.
#include "cluster/model/copy_waits.hpp"
#include "controller/cluster_sim.hpp"

namespace clusterkit::test {
namespace {

// PlacedCluster grows and shrinks under the real controller. With hooks, every node finishes its orders.
class PlacedCluster {
 public:
  enum class Hooks : std::uint8_t { None, OnAllNodes };

  PlacedCluster(const std::string& strategy, std::uint32_t copies, Hooks hooks)
      : sim_({.partitions = 12, .replicationFactor = copies, .rebalance = {}, .level = kNewestLevel}),
        hooks_(hooks) {
    ClusterState state = sim_.state();
    ClusterFacts facts = *state.facts;
    facts.strategy = strategy;
    state.facts = std::make_shared<const ClusterFacts>(facts);
    sim_.restore(std::move(state));
    sim_.run(seconds(1));
    startProgram(1);
  }

  void growTo(std::uint64_t nodes) {
    for (std::uint64_t number = sim_.state().nodes.size() + 1; number <= nodes; ++number) {
      sim_.join(number);
      startProgram(number);
    }
    awaitRest();
  }
  void drain(std::uint64_t number) {
    sim_.apply(DrainNode{ClusterSim::member(number)});
    awaitRest();
  }
  Assignment placement() const { return sim_.map().assignment(); }

 private:
  void startProgram(std::uint64_t number) {
    if (hooks_ == Hooks::None) return;
    const NodeRecord& node = sim_.node(number);
    EXPECT_TRUE(
        sim_.apply(SetDataHooks{node.spec.member, node.spec.boot, {}, {{"hook", {number}}}}).applied());
  }

  void reportCopies() {
    std::map<MemberId, std::vector<OrderedCopy>> copied;
    for (const auto& entry : sim_.state().copies)
      for (const auto* orders : {&entry.value.copying, &entry.value.filling})
        for (const FillingOwner& order : *orders)
          if (order.order) copied[order.member].push_back({entry.value.partition, order.order});
    for (const auto& [member, copies] : copied)
      sim_.apply(ReportCopies{member, sim_.state().findNode(member)->spec.boot, copies});
  }

  void awaitRest() {
    for (int tenths = 0; tenths < 120; ++tenths) {
      sim_.run(milliseconds(100));
      reportCopies();
    }
    EXPECT_EQ(sim_.state().tracksCopies, hooks_ == Hooks::OnAllNodes);
    EXPECT_TRUE(sim_.state().copies.empty());
    EXPECT_FALSE(sim_.state().rebalance);
  }

  ClusterSim sim_;
  const Hooks hooks_;
};

class FinalPlacement : public testing::TestWithParam<std::tuple<std::string, std::uint32_t>> {};

TEST_P(FinalPlacement, IsTheSameWithAndWithoutDataHooks) {
  const auto& [strategy, copies] = GetParam();
  PlacedCluster plain(strategy, copies, PlacedCluster::Hooks::None);
  PlacedCluster hooked(strategy, copies, PlacedCluster::Hooks::OnAllNodes);
  for (const std::uint64_t nodes : {copies, copies + 2}) {
    plain.growTo(nodes);
    hooked.growTo(nodes);
    EXPECT_EQ(hooked.placement(), plain.placement()) << "with " << nodes << " nodes";
  }
  plain.drain(2);
  hooked.drain(2);
  EXPECT_EQ(hooked.placement(), plain.placement()) << "after the drain";
}

INSTANTIATE_TEST_SUITE_P(Strategies, FinalPlacement,
                         testing::Combine(testing::Values("balanced", "rendezvous-md5"),
                                          testing::Values(1u, 2u, 3u, 16u)));

}  // namespace
}  // namespace clusterkit::test
