#include "placement/primaries.hpp"

#include <algorithm>
#include <utility>

#include "placement/exchange.hpp"
#include "placement/failover_spread.hpp"

namespace clusterkit {

namespace {

// Costs in falling importance: another primary than at present, a primary that still has to copy the data.
constexpr TransferCost kNewcomer = 1;
constexpr TransferCost kChanged = kNewcomer * kCostRank;

// Candidates tells which owners may be the primary of a partition. Those with the followed service exclude
// those without it, so the two kinds never compete for a partition.
class Candidates {
 public:
  Candidates(const PlacementProblem& problem, const OwnerTable& owners)
      : problem_(problem), lacksService_(owners.size()) {
    for (std::uint32_t p = 0; p < owners.size(); ++p)
      lacksService_[p] =
          std::ranges::none_of(owners[p], [&](NodeNumber n) { return problem.availableWithService(n); });
  }

  bool lackService(std::uint32_t p) const { return lacksService_[p] != 0; }
  bool include(std::uint32_t p, NodeNumber owner) const {
    return problem_.available(owner) && problem_.lacksService(owner) == lackService(p);
  }

 private:
  const PlacementProblem& problem_;
  std::vector<char> lacksService_;
};

// Returns each node's share of the primaries, and counts those that are not open to choice as fixed.
std::vector<NodeLoad> primaryLoads(const PlacementProblem& problem, std::span<const std::uint32_t> partitions,
                                   const OwnerTable& owners, const Candidates& candidates) {
  std::vector<char> isOpen(owners.size(), 0);
  for (const std::uint32_t p : partitions) isOpen[p] = 1;
  struct Pool {
    std::vector<ShareRequest> requests;
    std::int64_t total = 0;
  };
  const std::vector<ShareRequest> nothing(problem.nodeCount(), {0, 0, 0});
  Pool withService{nothing}, withoutService{nothing};
  const auto poolOf = [&](NodeNumber n) -> Pool& {
    return problem.lacksService(n) ? withoutService : withService;
  };
  for (NodeNumber n = 0; n < problem.nodeCount(); ++n)
    if (problem.available(n)) poolOf(n).requests[n].weight = problem.nodes[n].weight;
  for (std::uint32_t p = 0; p < owners.size(); ++p) {
    if (std::ranges::none_of(owners[p], [&](NodeNumber n) { return problem.available(n); })) continue;
    Pool& pool = !isOpen[p]                  ? poolOf(owners[p].front())
                 : candidates.lackService(p) ? withoutService
                                             : withService;
    ++pool.total;
    if (isOpen[p]) {
      for (const NodeNumber n : owners[p]) pool.requests[n].cap += candidates.include(p, n) ? 1 : 0;
    } else {
      ++pool.requests[owners[p].front()].floor;
      ++pool.requests[owners[p].front()].cap;
    }
  }
  const std::vector<Share> with = fairShares(withService.total, withService.requests);
  const std::vector<Share> without = fairShares(withoutService.total, withoutService.requests);
  std::vector<NodeLoad> loads;
  for (NodeNumber n = 0; n < problem.nodeCount(); ++n)
    loads.push_back({problem.lacksService(n) ? without[n] : with[n], poolOf(n).requests[n].floor, {}});
  return loads;
}

// The candidates of a partition transfer the role of the primary to each other.
class PrimaryModel final : public ExchangeModel {
 public:
  PrimaryModel(const PlacementProblem& problem, const OwnerTable& owners, const Candidates& candidates)
      : problem_(problem),
        owners_(owners),
        candidates_(candidates),
        primaries_(owners.size(), kNobody),
        spread_(problem) {}

  // Returns the primary of each partition, or kNobody if it is not named or has no available owner.
  std::vector<NodeNumber> solve(std::span<const std::uint32_t> partitions, std::vector<NodeLoad> loads) && {
    const auto start = [&](std::uint32_t p, NodeNumber primary) {
      primaries_[p] = primary;
      loads[primary].movable.push_back(p);
      spread_.add(failoverOrderOf(owners_[p], primary));
    };
    for (const std::uint32_t p : partitions)
      if (!owners_[p].empty() && costOf(p, owners_[p].front()) == 0) start(p, owners_[p].front());
    for (const std::uint32_t p : partitions) {
      if (primaries_[p] != kNobody) continue;
      if (const NodeNumber primary = cheapestPrimary(p, loads); primary != kNobody) start(p, primary);
    }
    settleLoads(*this, std::move(loads));
    return std::move(primaries_);
  }

  TransferCost cost(std::uint32_t p, NodeNumber from, NodeNumber to) const override {
    return candidates_.include(p, to) && owners_.contains(p, to) ? costOf(p, to) - costOf(p, from)
                                                                 : kNoTransfer;
  }

  std::int64_t tieRank(std::uint32_t p, NodeNumber from, NodeNumber to) override {
    return spread_.rank(failoverOrderOf(owners_[p], from), failoverOrderOf(owners_[p], to));
  }

  void transfer(std::uint32_t p, NodeNumber from, NodeNumber to) override {
    spread_.replace(failoverOrderOf(owners_[p], from), failoverOrderOf(owners_[p], to));
    primaries_[p] = to;
  }

  void offerTransfers(NodeNumber from, std::span<const std::uint32_t> partitions,
                      NodePrices& prices) override {
    for (const std::uint32_t p : partitions)
      for (const NodeNumber to : owners_[p])
        if (prices.level(to) == kNobody && candidates_.include(p, to))
          prices.offer(to, prices.extend(costOf(p, to) - costOf(p, from)));
  }

  NodeNumber findReceiver(std::uint32_t p, NodeNumber from, const NodePrices& prices) override {
    NodeNumber best = kNobody;
    for (const NodeNumber to : owners_[p]) {
      if (prices.level(to) != prices.level(from) + 1 || !prices.admits(from, to, cost(p, from, to))) continue;
      if (owners_[p].size() == problem_.nodeCount()) return to;  // Every node will get its turn.
      if (best == kNobody || tieRank(p, from, to) < tieRank(p, from, best)) best = to;
    }
    return best;
  }

 private:
  TransferCost costOf(std::uint32_t p, NodeNumber n) const {
    if (!candidates_.include(p, n)) return kNoTransfer;
    const std::uint32_t position = problem_.present.position(p, n);
    return (position != 0) * kChanged + (position == kNobody) * kNewcomer;
  }

  // Among equally cheap owners, the one that lacks the most primaries for its weight wins.
  NodeNumber cheapestPrimary(std::uint32_t p, std::span<const NodeLoad> loads) const {
    const auto rank = [&](NodeNumber n, NodeNumber rival) {
      return std::pair(costOf(p, n), (loads[n].total() - loads[n].share.low) * problem_.nodes[rival].weight);
    };
    NodeNumber best = kNobody;
    for (const NodeNumber n : owners_[p])
      if (candidates_.include(p, n) && (best == kNobody || rank(n, best) < rank(best, n))) best = n;
    return best;
  }

  const PlacementProblem& problem_;
  const OwnerTable& owners_;
  const Candidates& candidates_;
  std::vector<NodeNumber> primaries_;
  FailoverSpread spread_;
};

}  // namespace

bool choosePrimaries(const PlacementProblem& problem, std::span<const std::uint32_t> partitions,
                     OwnerTable& owners) {
  const Candidates candidates(problem, owners);
  std::vector<NodeLoad> loads = primaryLoads(problem, partitions, owners, candidates);
  const std::vector<NodeNumber> primaries =
      PrimaryModel(problem, owners, candidates).solve(partitions, loads);
  for (const std::uint32_t p : partitions) {
    if (primaries[p] == kNobody) continue;
    owners.moveForward(p, primaries[p], 0);
    ++loads[primaries[p]].fixed;
  }
  return std::ranges::all_of(loads, [](const NodeLoad& load) {
    return load.fixed >= load.share.low && load.fixed <= load.share.high;
  });
}

}  // namespace clusterkit
