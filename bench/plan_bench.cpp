// Measures plans for 1,000 nodes, 65,536 partitions and 3 copies, with weights and several layouts of zones.
#include <benchmark/benchmark.h>

#include <functional>
#include <random>
#include <string>
#include <vector>

#include "placement/plan_rebalance.hpp"

namespace clusterkit {
namespace {

constexpr std::uint32_t kNodes = 1000, kPartitions = 65536, kCopies = 3;
using Nodes = std::vector<PlacementNode>;

struct Layout {
  std::string name;
  std::vector<std::size_t> zoneSizes;  // The sizes are relative.
};

struct Scenario {
  std::string name;
  std::size_t nodesBefore, nodesAfter;
  std::function<void(Nodes&)> change = [](Nodes&) {};
  std::uint32_t copies = kCopies;
};

void drawWeights(Nodes& nodes, std::uint32_t seed) {
  std::mt19937 random(seed);
  for (PlacementNode& node : nodes) node.weight = static_cast<std::uint32_t>(1 + random() % 8);
}

Nodes nodesOf(const Layout& layout, std::size_t count) {
  std::vector<std::string> zones;
  for (std::size_t z = 0; z < layout.zoneSizes.size(); ++z)
    zones.insert(zones.end(), layout.zoneSizes[z], std::to_string(z));
  Nodes nodes;
  for (std::size_t n = 0; n < count; ++n)
    nodes.push_back({MemberId(n + 1), "node-" + std::to_string(n + 1), zones[n % zones.size()]});
  drawWeights(nodes, 1);
  return nodes;
}

RebalancePlan planFor(const PartitionMap& map, const Nodes& nodes, std::uint32_t copies) {
  return planRebalance(map, nodes, *findPlacementStrategy("balanced"), copies, {}, ZonePriority::Survival);
}

PartitionMap placedOn(const Nodes& nodes) {
  const PartitionMap empty(kPartitions);
  return empty.withOwners(planFor(empty, nodes, kCopies).ownerChanges());
}

void loseZone(Nodes& nodes) {
  std::erase_if(nodes, [](const PlacementNode& node) { return node.zone == "0"; });
}

void measurePlan(benchmark::State& state, const Layout& layout, const Scenario& scenario) {
  const PartitionMap map = placedOn(nodesOf(layout, scenario.nodesBefore));
  Nodes nodes = nodesOf(layout, scenario.nodesAfter);
  scenario.change(nodes);
  RebalancePlan plan;
  while (state.KeepRunning()) plan = planFor(map, nodes, scenario.copies);
  state.counters["copies"] = static_cast<double>(plan.copiesMoved());
}

void measureFailover(benchmark::State& state, const Layout& layout) {
  Nodes nodes = nodesOf(layout, kNodes);
  const PartitionMap map = placedOn(nodes);
  loseZone(nodes);
  while (state.KeepRunning()) benchmark::DoNotOptimize(promoteReplicas(map, nodes));
}

void registerPlans() {
  const std::vector<Layout> layouts{{"3_zones", {1, 1, 1}},
                                    {"50_zones", std::vector<std::size_t>(50, 1)},
                                    {"60_30_10", {6, 3, 1}},
                                    {"90_9_1", {90, 9, 1}}};
  const std::vector<Scenario> scenarios{
      {"unchanged", kNodes, kNodes},
      {"add_one", kNodes - 1, kNodes},
      {"lose_one", kNodes, kNodes - 1},
      {"lose_zone", kNodes, kNodes, loseZone},
      {"double", kNodes / 2, kNodes},
      {"grow_from_one", 1, kNodes},
      {"all_weights", kNodes, kNodes, [](Nodes& all) { drawWeights(all, 2); }},
      {"two_copies", kNodes, kNodes, [](Nodes&) {}, 2}};
  for (const Layout& layout : layouts) {
    for (const Scenario& scenario : scenarios)
      benchmark::RegisterBenchmark((scenario.name + "/" + layout.name).c_str(), measurePlan, layout, scenario)
          ->Iterations(3)
          ->Unit(benchmark::kMillisecond);
    benchmark::RegisterBenchmark(("zone_failover/" + layout.name).c_str(), measureFailover, layout)
        ->Iterations(3)
        ->Unit(benchmark::kMillisecond);
  }
}

}  // namespace
}  // namespace clusterkit

int main(int argc, char** argv) {
  benchmark::Initialize(&argc, argv);
  if (benchmark::ReportUnrecognizedArguments(argc, argv)) return 1;
  clusterkit::registerPlans();
  benchmark::RunSpecifiedBenchmarks();
}
