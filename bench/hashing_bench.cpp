// Compares the consistent hashing of both strategies with a hash ring that has virtual nodes: how even the
// nodes' shares of the keys are, and which share moves when a node joins. Nothing is timed or random, so
// every run prints the same table.
#include <algorithm>
#include <cstdio>
#include <map>
#include <string>
#include <vector>

#include "placement/plan_rebalance.hpp"

namespace clusterkit {
namespace {

constexpr std::uint32_t kKeys = 1'000'000, kNodes = 10;
// Hashes depend on the nodes' names, so each figure is the mean of several clusters.
constexpr int kClusters = 20;

using Hashes = std::vector<std::uint32_t>;
using Nodes = std::vector<PlacementNode>;
using KeyOwners = std::vector<MemberId>;

// This holds the owner of each key before and after the last node joins.
struct Join {
  KeyOwners before, after;
};

Join withStrategy(const Hashes& keys, const Nodes& nodes, const char* name, std::uint32_t partitions) {
  PartitionMap map(partitions);
  const auto placeOn = [&](std::size_t count) {
    const auto plan = planRebalance(map, std::span(nodes).first(count), *findPlacementStrategy(name), 1);
    map = map.withOwners(plan.ownerChanges());
    KeyOwners owners;
    for (const std::uint32_t hash : keys) owners.push_back(map.primaryOf(PartitionId(hash % partitions)));
    return owners;
  };
  return {placeOn(kNodes), placeOn(kNodes + 1)};
}

Join withRing(const Hashes& keys, const Nodes& nodes, std::uint32_t virtualNodes) {
  const auto placeOn = [&](std::size_t count) {
    std::map<std::uint32_t, MemberId> ring;
    for (const PlacementNode& node : std::span(nodes).first(count))
      for (std::uint32_t point = 0; point < virtualNodes; ++point)
        ring.emplace(partitionHash(node.id + "#" + std::to_string(point)), node.member);
    KeyOwners owners;
    for (const std::uint32_t hash : keys) {
      const auto next = ring.lower_bound(hash);
      owners.push_back((next == ring.end() ? ring.begin() : next)->second);
    }
    return owners;
  };
  return {placeOn(kNodes), placeOn(kNodes + 1)};
}

void printRow(const char* name, std::uint32_t count, const char* unit, const auto& place) {
  double fullest = 0, moved = 0, betweenOld = 0;
  for (int cluster = 0; cluster < kClusters; ++cluster) {
    Nodes nodes;
    for (std::uint32_t n = 1; n <= kNodes + 1; ++n)
      nodes.push_back({MemberId(n), "cluster-" + std::to_string(cluster) + "-node-" + std::to_string(n), ""});
    const Join join = place(nodes);
    std::vector<double> held(kNodes + 1);
    for (std::size_t key = 0; key < kKeys; ++key) {
      ++held[join.before[key].value];
      if (join.before[key] == join.after[key]) continue;
      ++moved;
      if (join.after[key] != nodes.back().member) ++betweenOld;
    }
    fullest += std::ranges::max(held);
  }
  constexpr double kAll = 1.0 * kKeys * kClusters;
  std::printf("%-14s %4u %-13s %14.2f %7.1f %% %17.1f %%\n", name, count, unit, fullest * kNodes / kAll,
              100 * moved / kAll, 100 * betweenOld / kAll);
}

}  // namespace
}  // namespace clusterkit

int main() {
  using namespace clusterkit;
  Hashes keys;
  for (std::uint32_t key = 0; key < kKeys; ++key)
    keys.push_back(partitionHash("user:" + std::to_string(key)));
  std::ranges::sort(keys);  // The ring is searched faster in order.
  std::printf("%48s %9s %19s\n", "fullest / mean", "moved", "between old nodes");
  for (const char* name : {"balanced", "rendezvous-md5"})
    for (const std::uint32_t count : {64U, 1024U})
      printRow(name, count, "partitions",
               [&](const Nodes& nodes) { return withStrategy(keys, nodes, name, count); });
  for (const std::uint32_t count : {16U, 256U})
    printRow("ring", count, "virtual nodes",
             [&](const Nodes& nodes) { return withRing(keys, nodes, count); });
}
