#include "placement/plan_rebalance.hpp"

#include <algorithm>
#include <set>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "placement/placement_problem.hpp"
#include "placement/primaries.hpp"

namespace clusterkit {

namespace {

bool contains(std::span<const MemberId> members, MemberId member) {
  return std::find(members.begin(), members.end(), member) != members.end();
}

Owners without(std::span<const MemberId> members, std::span<const MemberId> excluded) {
  Owners rest;
  std::copy_if(members.begin(), members.end(), std::back_inserter(rest),
               [&](MemberId m) { return !contains(excluded, m); });
  return rest;
}

// Members that are up, whether they may own partitions or are about to leave.
std::unordered_set<MemberId> liveMembers(std::span<const PlacementNode> nodes) {
  std::unordered_set<MemberId> live;
  for (const PlacementNode& node : nodes) {
    if (node.standing != NodeStanding::Absent) live.insert(node.member);
  }
  return live;
}

Owners liveOf(std::span<const MemberId> owners, const std::unordered_set<MemberId>& live) {
  Owners alive;
  alive.reserve(owners.size());
  std::copy_if(owners.begin(), owners.end(), std::back_inserter(alive),
               [&](MemberId m) { return live.contains(m); });
  return alive;
}

// Returns, in ascending order, the partitions that have no live owner, but one that is expected back.
std::vector<PartitionId> awaitingAnOwner(const Assignment& present, std::span<const PlacementNode> nodes,
                                         const std::unordered_set<MemberId>& live) {
  std::unordered_set<MemberId> expected;
  for (const PlacementNode& node : nodes)
    if (!live.contains(node.member)) expected.insert(node.member);
  std::vector<PartitionId> partitions;
  for (std::uint32_t p = 0; p < present.size() && !expected.empty(); ++p)
    if (std::ranges::none_of(present[p], [&](MemberId m) { return live.contains(m); }) &&
        std::ranges::any_of(present[p], [&](MemberId m) { return expected.contains(m); }))
      partitions.emplace_back(p);
  return partitions;
}

// HeldBackInstances finds the owners that have the followed service but are held back. Strategies give such
// an owner nothing, although it can serve requests, which a node without the service cannot.
class HeldBackInstances {
 public:
  explicit HeldBackInstances(std::span<const PlacementNode> nodes) {
    for (const PlacementNode& node : nodes) {
      if (node.lacksService)
        withoutService_.emplace(node.member, &node);
      else if (node.heldBack && node.weight > 0)
        heldBack_.insert(node.member);
    }
  }

  // Returns the first such owner if `primary` lacks the service, and otherwise `primary`.
  MemberId insteadOf(MemberId primary, std::span<const MemberId> owners) const {
    if (heldBack_.empty() || !withoutService_.contains(primary)) return primary;
    const auto found = std::ranges::find_if(owners, [this](MemberId m) { return heldBack_.contains(m); });
    return found != owners.end() ? *found : primary;
  }

  // Changes `target` so that such a primary does not yield to a node without the service, except for a pin.
  void keepPrimary(PartitionId partition, const Owners& present, Owners& target) const {
    if (present.empty() || target.empty() || !heldBack_.contains(present.front())) return;
    const auto successor = withoutService_.find(target.front());
    if (successor == withoutService_.end() || std::ranges::count(successor->second->pinned, partition) > 0)
      return;
    if (std::ranges::is_permutation(present, target))
      target = present;
    else if (const auto kept = std::ranges::find(target, present.front()); kept != target.end())
      std::rotate(target.begin(), kept, kept + 1);
  }

 private:
  std::unordered_map<MemberId, const PlacementNode*> withoutService_;
  std::unordered_set<MemberId> heldBack_;
};

// Returns, in ascending order, the partitions for which promoteReplicas() finds a better primary.
std::vector<std::uint32_t> needingPromotion(const PartitionMap& present, std::span<const PlacementNode> nodes,
                                            const std::unordered_set<MemberId>& live) {
  std::unordered_set<MemberId> withService, withoutService;
  for (const PlacementNode& node : nodes) {
    if (node.lacksService)
      withoutService.insert(node.member);
    else if ((node.standing == NodeStanding::Available || node.heldBack) && node.weight > 0)
      withService.insert(node.member);
  }
  std::vector<std::uint32_t> partitions;
  for (std::uint32_t p = 0; p < present.partitionCount(); ++p) {
    const auto owners = present.ownersOf(PartitionId(p));
    if (owners.empty()) continue;
    const auto anyIn = [owners](const std::unordered_set<MemberId>& members) {
      return std::ranges::any_of(owners, [&members](MemberId m) { return members.contains(m); });
    };
    if (live.contains(owners.front()) ? withoutService.contains(owners.front()) && anyIn(withService)
                                      : anyIn(live))
      partitions.push_back(p);
  }
  return partitions;
}

}  // namespace

Owners Move::added() const { return without(to, from); }
Owners Move::removed() const { return without(from, to); }
bool Move::changesPrimary() const {
  return (from.empty() ? MemberId() : from.front()) != (to.empty() ? MemberId() : to.front());
}

std::size_t RebalancePlan::copiesMoved() const {
  std::size_t copies = 0;
  for (const Move& move : moves) copies += move.added().size();
  return copies;
}

std::size_t RebalancePlan::primariesChanged() const {
  return static_cast<std::size_t>(
      std::count_if(moves.begin(), moves.end(), [](const Move& move) { return move.changesPrimary(); }));
}

std::vector<MemberId> RebalancePlan::nodesAffected() const {
  std::set<MemberId> affected;
  for (const Move& move : moves) {
    for (const MemberId member : move.added()) affected.insert(member);
    for (const MemberId member : move.removed()) affected.insert(member);
    if (!move.changesPrimary()) continue;
    if (!move.from.empty()) affected.insert(move.from.front());
    if (!move.to.empty()) affected.insert(move.to.front());
  }
  return {affected.begin(), affected.end()};
}

std::vector<OwnerChange> RebalancePlan::ownerChanges() const {
  std::vector<OwnerChange> changes;
  for (const Move& move : moves) changes.push_back({move.partition, move.to});
  return changes;
}

RebalancePlan planRebalance(const PartitionMap& present, std::span<const PlacementNode> nodes,
                            const PlacementStrategy& strategy, std::uint32_t replicationFactor,
                            std::span<const PlacementNode> serving, ZonePriority zonePriority) {
  Assignment now = present.assignment();
  const std::unordered_set<MemberId> live = liveMembers(serving.empty() ? nodes : serving);
  // A new owner would have nothing to copy from, and would serve the partition without its data.
  const std::vector<PartitionId> frozen = awaitingAnOwner(now, nodes, live);
  Assignment target = strategy.assign({nodes, replicationFactor, now, zonePriority, frozen});
  const HeldBackInstances heldBack(serving);
  RebalancePlan plan;
  for (std::uint32_t p = 0; p < now.size(); ++p) {
    if (std::ranges::binary_search(frozen, PartitionId(p))) continue;
    Owners holders = liveOf(now[p], live);
    const bool oneStays =
        std::any_of(holders.begin(), holders.end(), [&](MemberId m) { return contains(target[p], m); });
    // Make before break: the only live copies go when the new owners hold the data, with the next plan.
    if (!holders.empty() && !oneStays) target[p].push_back(holders.front());
    const auto firstLive =
        std::find_if(target[p].begin(), target[p].end(), [&](MemberId m) { return live.contains(m); });
    if (firstLive != target[p].end()) std::rotate(target[p].begin(), firstLive, firstLive + 1);
    heldBack.keepPrimary(PartitionId(p), now[p], target[p]);
    if (target[p] != now[p])
      plan.moves.push_back({PartitionId(p), std::move(now[p]), std::move(target[p]), std::move(holders)});
  }
  return plan;
}

RebalancePlan promoteReplicas(const PartitionMap& present, std::span<const PlacementNode> nodes, Heir heir) {
  const std::unordered_set<MemberId> live = liveMembers(nodes);
  const std::vector<std::uint32_t> headless = needingPromotion(present, nodes, live);
  if (headless.empty()) return {};  // the leader asks after every change of the map
  Assignment now = present.assignment();
  const PlacementProblem problem({nodes, static_cast<std::uint32_t>(nodes.size()), now});
  OwnerTable heirs = problem.present;
  if (heir == Heir::Even) choosePrimaries(problem, headless, heirs);
  const HeldBackInstances heldBack(nodes);

  RebalancePlan plan;
  plan.moves.reserve(headless.size());
  for (const std::uint32_t p : headless) {
    Owners owners = now[p];
    Owners holders = liveOf(owners, live);
    const NodeNumber found = problem.firstCandidate(heirs[p]);
    // Only nodes that are about to leave live: one of them has to serve until the next plan.
    const MemberId primary =
        heldBack.insteadOf(found != kNobody ? problem.nodes[found].member : holders.front(), holders);
    const MemberId former = owners.front();
    std::erase_if(owners, [&](MemberId m) { return m == primary || m == former; });
    owners.insert(owners.begin(), primary);
    owners.push_back(former);
    plan.moves.push_back({PartitionId(p), std::move(now[p]), std::move(owners), std::move(holders)});
  }
  return plan;
}

}  // namespace clusterkit
