#include "placement/copy_rules.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace clusterkit {

namespace {

// A partition with too many owners may keep any live ones. It never keeps a surplus absent owner in place of
// a live one.
OwnerTable holdersOf(const PlacementProblem& problem, const OwnerTable& present) {
  std::size_t width = 0;
  for (std::uint32_t p = 0; p < present.size(); ++p) width = std::max(width, present[p].size());
  OwnerTable holders(present.size(), width);
  for (std::uint32_t p = 0; p < present.size(); ++p) {
    std::size_t position = 0;
    for (const NodeNumber n : present[p])
      if (position++ < problem.replicationFactor || problem.available(n)) holders.append(p, n);
  }
  return holders;
}

// Absent nodes keep their copies, or their share of them if enough other nodes are up to take the rest.
std::vector<ShareRequest> copyRequests(const PlacementProblem& problem, const CopyRules& rules) {
  const std::vector<std::int64_t> held = rules.holders.loads(problem.nodeCount());
  std::vector<ShareRequest> requests(problem.nodeCount());
  for (const CopyRules::Partition& partition : rules.partitions)
    if (partition.pin != kNobody) ++requests[partition.pin].floor;
  for (NodeNumber n = 0; n < problem.nodeCount(); ++n) {
    requests[n].weight = problem.nodes[n].weight;
    requests[n].cap = problem.available(n) ? problem.partitionCount() : held[n];
    if (problem.absent(n) && problem.availableCount < problem.replicationFactor) requests[n].floor = held[n];
  }
  return requests;
}

// Returns the zone whose shares force it above `limit` copies, or kNobody. The limit is at least half of the
// total, so there is at most one.
std::uint32_t oversizedZone(const PlacementProblem& problem, std::span<const Share> shares,
                            std::int64_t total, std::int64_t limit) {
  std::vector<Share> zones(problem.zoneCount);
  std::int64_t capacity = 0;
  for (NodeNumber n = 0; n < problem.nodeCount(); ++n) {
    zones[problem.zoneOf[n]].low += shares[n].low;
    zones[problem.zoneOf[n]].high += shares[n].high;
    capacity += shares[n].high;
  }
  for (std::uint32_t z = 0; z < zones.size(); ++z)
    if (std::max(zones[z].low, total - (capacity - zones[z].high)) > limit) return z;
  return kNobody;
}

// The nodes of an oversized zone share what the zone may hold, and all other nodes share the rest.
std::vector<Share> copyShares(const PlacementProblem& problem, const CopyRules& rules,
                              std::vector<ShareRequest> outside) {
  std::int64_t total = 0, zoneLimit = 0;
  for (const CopyRules::Partition& partition : rules.partitions) {
    total += partition.copies;
    zoneLimit += partition.maxPerZone;
  }
  std::vector<Share> shares = fairShares(total, outside);
  const std::uint32_t zone = zoneLimit < total ? oversizedZone(problem, shares, total, zoneLimit) : kNobody;
  if (zone == kNobody) return shares;

  std::vector<ShareRequest> inside(outside.size(), {0, 0, 0});
  for (NodeNumber n = 0; n < problem.nodeCount(); ++n)
    if (problem.zoneOf[n] == zone) std::swap(inside[n], outside[n]);
  shares = fairShares(total - zoneLimit, outside);
  const std::vector<Share> sharesInside = fairShares(zoneLimit, inside);
  for (NodeNumber n = 0; n < problem.nodeCount(); ++n)
    if (problem.zoneOf[n] == zone) shares[n] = sharesInside[n];
  return shares;
}

// Frozen copies change the shares only if they exceed one. Otherwise a failure alone could change the
// rounding, and move a copy between two healthy nodes.
std::vector<Share> sharesWithFrozenCopies(const PlacementProblem& problem, const CopyRules& rules) {
  std::vector<ShareRequest> requests = copyRequests(problem, rules);
  const std::vector<Share> shares = copyShares(problem, rules, requests);
  std::vector<std::int64_t> frozen(problem.nodeCount());
  for (std::uint32_t p = 0; p < problem.partitionCount(); ++p)
    if (problem.frozen[p])
      for (const NodeNumber n : rules.holders[p]) ++frozen[n];
  bool exceeds = false;
  for (NodeNumber n = 0; n < problem.nodeCount(); ++n) {
    exceeds = exceeds || frozen[n] > shares[n].high;
    requests[n].floor = std::max(requests[n].floor, frozen[n]);
  }
  return exceeds ? copyShares(problem, rules, std::move(requests)) : shares;
}

}  // namespace

CopyRules::CopyRules(const PlacementProblem& problem, const OwnerTable& present)
    : holders(holdersOf(problem, present)), partitions(present.size()) {
  std::set<std::uint32_t> zones;
  for (NodeNumber n = 0; n < problem.nodeCount(); ++n)
    if (problem.available(n)) zones.insert(problem.zoneOf[n]);
  for (std::uint32_t p = 0; p < present.size(); ++p) {
    Partition& rule = partitions[p];
    if (problem.frozen[p]) {
      rule.copies = rule.maxPerZone = static_cast<std::uint16_t>(holders[p].size());
      continue;
    }
    std::size_t candidates = problem.availableCount;
    bool hasSecondZone = zones.size() > 1;
    for (const NodeNumber n : holders[p]) {
      if (problem.available(n)) continue;
      ++candidates;
      // A zone that is only restarting keeps its copies.
      hasSecondZone = hasSecondZone || (!zones.empty() && !zones.contains(problem.zoneOf[n]));
    }
    rule.copies = static_cast<std::uint16_t>(std::min(problem.replicationFactor, candidates));
    rule.maxPerZone = rule.copies;
    if (problem.zonePriority == ZonePriority::Survival && hasSecondZone && rule.copies > 1) --rule.maxPerZone;
    const NodeNumber pin = problem.pinOf[p];
    if (pin != kNobody && rule.copies > 0 && (problem.available(pin) || holders.contains(p, pin)))
      rule.pin = pin;
  }
  shares = sharesWithFrozenCopies(problem, *this);
}

}  // namespace clusterkit
