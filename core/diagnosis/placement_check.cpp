#include "diagnosis/placement_check.hpp"

#include <algorithm>
#include <bit>

namespace clusterkit::diagnosis {
namespace {

// With ten partitions per node, a difference of one partition is 10 % of a node's load.
constexpr std::size_t kPartitionsPerNode = 10;
// The default count suits this many nodes. Up to here, a lower count was chosen on purpose.
constexpr std::size_t kSmallClusterNodes = 6;

bool takesCopies(const NodeResponse& node) { return node.status == NodeStatus::Active && node.weight > 0; }

}  // namespace

std::string describeMassFailure(const JsonBody& rebalance) {
  const auto failure = rebalance.object("mass_failure");
  if (!failure) return {};
  const std::string until = failure->requiredText("until");
  return "after a mass failure (" + firstOf(failure->texts("nodes")) + "), copying waits until " +
         until.substr(0, until.find_first_of(".Z")) +
         "Z: start the nodes, or replace their copies now with clusterkit rebalance";
}

std::string describeAwaitedSink(const JsonBody& rebalance) {
  const auto awaited = rebalance.object("awaited_sink");
  if (!awaited) return {};
  const std::string sink = textIn(*awaited, "sink"), node = textIn(*awaited, "node");
  if (sink.empty()) return "waits for " + node + " to report its sinks";
  return "waits for sink " + sink + " of " + node + ", which is " +
         std::to_string(awaited->requiredNumber("backlog")) + " partition events behind" +
         (awaited->flag("unfiltered") == true
              ? "; if it copies no data, an events filter without partition events ends the wait"
              : "");
}

void noteZoneRisk(ClusterResponse& cluster, const std::map<std::string, std::string>& zones,
                  const std::string& partition, const std::set<std::string>& owners) {
  const std::string* common = nullptr;
  for (const std::string& owner : owners) {
    const auto zone = zones.find(owner);
    if (zone == zones.end() || (common != nullptr && *common != zone->second)) return;
    common = &zone->second;
  }
  if (common != nullptr && owners.size() > 1) cluster.inOneZone[*common].push_back(partition);
}

std::vector<std::string> zoneFindings(const ClusterResponse& cluster) {
  std::set<std::string> usable;
  for (const NodeResponse& node : cluster.nodes)
    if (takesCopies(node)) usable.insert(node.zone);
  if (usable.size() < 2 || cluster.rebalance == RebalanceStatus::Running) return {};
  const std::string remedy =
      cluster.strictZones ? "clusterkit rebalance" : "clusterkit rebalance settings strict_zones=true";
  std::vector<std::string> findings;
  for (const auto& [zone, partitions] : cluster.inOneZone)
    findings.push_back(std::to_string(partitions.size()) +
                       (partitions.size() == 1 ? " partition has" : " partitions have") + " all copies " +
                       (zone.empty() ? "on nodes without a zone" : "in zone " + zone) + " (" +
                       firstOf(partitions) + "): with the balanced strategy, " + remedy + " spreads them");
  return findings;
}

std::string partitionCountWarning(const ClusterResponse& cluster) {
  const auto nodes = static_cast<std::size_t>(std::ranges::count_if(cluster.nodes, takesCopies));
  const std::size_t enough = nodes > kSmallClusterNodes ? nodes * kPartitionsPerNode : nodes;
  if (cluster.partitions == 0 || cluster.partitions >= enough) return {};
  return "too few partitions to load " + std::to_string(nodes) +
         " nodes evenly; a new cluster of this size should have cluster.partition_count = " +
         std::to_string(std::bit_ceil(nodes * kPartitionsPerNode)) + " or more";
}

}  // namespace clusterkit::diagnosis
