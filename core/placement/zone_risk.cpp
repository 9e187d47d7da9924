#include "placement/zone_risk.hpp"

#include <map>
#include <set>
#include <unordered_map>

namespace clusterkit {

std::vector<ZoneRisk> partitionsAtRisk(const PartitionMap& map, std::span<const PlacementNode> nodes,
                                       std::uint32_t replicationFactor) {
  using Partitions = std::vector<PartitionId>;
  std::map<std::string, Partitions> byZone;
  std::unordered_map<std::uint64_t, Partitions*> zoneOf;
  std::set<std::string> usableZones;
  for (const PlacementNode& node : nodes) {
    zoneOf[node.member.value] = &byZone[node.zone];
    if (node.standing == NodeStanding::Available && node.weight > 0) usableZones.insert(node.zone);
  }
  if (replicationFactor < 2 || usableZones.size() < 2) return {};

  for (std::uint32_t p = 0; p < map.partitionCount(); ++p) {
    Partitions* zone = nullptr;
    bool spread = false;
    for (const MemberId owner : map.ownersOf(PartitionId(p))) {
      const auto found = zoneOf.find(owner.value);
      if (found == zoneOf.end()) continue;
      spread = spread || (zone != nullptr && zone != found->second);
      zone = found->second;
    }
    if (zone != nullptr && !spread) zone->emplace_back(p);
  }
  std::vector<ZoneRisk> risks;
  for (auto& [zone, partitions] : byZone)
    if (!partitions.empty()) risks.push_back({zone, std::move(partitions)});
  return risks;
}

}  // namespace clusterkit
