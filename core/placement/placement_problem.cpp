#include "placement/placement_problem.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <unordered_map>

namespace clusterkit {

PlacementProblem::PlacementProblem(const PlacementRequest& request)
    : nodes(request.nodes.begin(), request.nodes.end()),
      replicationFactor(request.replicationFactor),
      zonePriority(request.zonePriority) {
  std::sort(nodes.begin(), nodes.end(), [](const PlacementNode& a, const PlacementNode& b) {
    return std::tie(a.id, a.member) < std::tie(b.id, b.member);
  });
  std::map<std::string, std::uint32_t> zones;
  std::unordered_map<MemberId, NodeNumber> numberOf;
  std::size_t withService = 0;
  for (NodeNumber n = 0; n < nodes.size(); ++n) {
    zones.emplace(nodes[n].zone, 0);
    if (available(n) || absent(n)) numberOf.emplace(nodes[n].member, n);
    availableCount += available(n) ? 1 : 0;
    withService += availableWithService(n) ? 1 : 0;
  }
  hasPartialService = withService > 0 && withService < availableCount;
  for (auto& [name, number] : zones) number = zoneCount++;
  zoneOf.reserve(nodes.size());
  for (const PlacementNode& node : nodes) zoneOf.push_back(zones.at(node.zone));

  std::size_t width = 0;
  for (const Owners& owners : request.present) width = std::max(width, owners.size());
  present = OwnerTable(static_cast<std::uint32_t>(request.present.size()), width);
  for (std::uint32_t p = 0; p < present.size(); ++p) {
    for (const MemberId member : request.present[p])
      if (const auto found = numberOf.find(member); found != numberOf.end()) present.append(p, found->second);
  }
  frozen.resize(present.size());
  for (const PartitionId partition : request.frozen) frozen[partition.value] = true;
  pinOf.assign(present.size(), kNobody);
  for (NodeNumber n = 0; n < nodes.size(); ++n) {
    for (const PartitionId partition : nodes[n].pinned) {
      const std::uint32_t p = partition.value;
      if (p < present.size() && (available(n) || present.contains(p, n))) pinOf[p] = n;
    }
  }
}

NodeNumber PlacementProblem::firstCandidate(std::span<const NodeNumber> owners) const {
  auto found = std::ranges::find_if(owners, [this](NodeNumber n) { return availableWithService(n); });
  if (found == owners.end())
    found = std::ranges::find_if(owners, [this](NodeNumber n) { return available(n); });
  return found != owners.end() ? *found : kNobody;
}

Assignment PlacementProblem::withMembers(const OwnerTable& numbered) const {
  Assignment assignment(numbered.size());
  for (std::uint32_t p = 0; p < numbered.size(); ++p) {
    assignment[p].reserve(numbered[p].size());
    for (const NodeNumber n : numbered[p]) assignment[p].push_back(nodes[n].member);
  }
  return assignment;
}

}  // namespace clusterkit
