#include "placement/copy_flow.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "placement/exchange.hpp"
#include "placement/failover_spread.hpp"
#include "placement/node_pool.hpp"

namespace clusterkit {

namespace {

constexpr TransferCost kLostPrimary = 1;
constexpr TransferCost kNewCopy = kLostPrimary * kCostRank;
constexpr TransferCost kSharedZone = kNewCopy * kCostRank;
static_assert(kSharedZone * (kMaxReplicationFactor + 1) <= kMaxTransferCost);

// Returns how many primaries each node has above its share. The value is negative if it has too few.
std::vector<std::int64_t> surplusPrimaries(const PlacementProblem& problem, const OwnerTable& holders) {
  std::vector<ShareRequest> requests;
  for (NodeNumber n = 0; n < problem.nodeCount(); ++n)
    requests.push_back({problem.available(n) ? problem.nodes[n].weight : 0, 0, holders.size()});
  std::vector<std::int64_t> surplus;
  for (const Share& share : fairShares(holders.size(), requests)) surplus.push_back(-share.low);
  for (std::uint32_t p = 0; p < holders.size(); ++p)
    if (!holders[p].empty()) ++surplus[holders[p].front()];
  return surplus;
}

// Returns how many more copies of each partition a zone must hold than the smallest zone. Prices that start
// from this save most rounds if the zones are unequal.
std::vector<std::uint32_t> zoneCrowding(const PlacementProblem& problem, const CopyRules& rules) {
  std::vector<std::int64_t> copies(problem.zoneCount);
  for (NodeNumber n = 0; n < problem.nodeCount(); ++n) copies[problem.zoneOf[n]] += rules.shares[n].low;
  std::vector<std::uint32_t> crowding;
  for (const std::int64_t count : copies)
    crowding.push_back(count == 0 ? 0 : static_cast<std::uint32_t>((count - 1) / problem.partitionCount()));
  const std::uint32_t least = crowding.empty() ? 0 : std::ranges::min(crowding);
  for (std::uint32_t& value : crowding) value -= least;
  return crowding;
}

// The "neighbors" of a copy are the partition's other copies in the same zone. A new copy costs the same on
// all nodes where it has equally many neighbors, so the model works with pools of nodes, and never visits
// every pair of a partition and a node.
class CopyModel final : public ExchangeModel {
 public:
  CopyModel(const PlacementProblem& problem, const CopyRules& rules)
      : problem_(problem),
        rules_(rules),
        holders_(rules.holders),
        zoneOf_(problem.zoneOf),
        owners_(problem.partitionCount(), problem.replicationFactor),
        crowding_(zoneCrowding(problem, rules)),
        spread_(problem),
        surplus_(surplusPrimaries(problem, holders_)) {
    for (NodeNumber n = 0; n < problem.nodeCount(); ++n)
      if (problem.available(n)) available_.push_back(n);
    std::ranges::sort(available_, {}, [this](NodeNumber n) { return std::pair(zoneOf_[n], n); });
  }

  OwnerTable solve() && {
    settleLoads(*this, placeRegardlessOfLoads());
    return std::move(owners_);
  }

  TransferCost cost(std::uint32_t p, NodeNumber from, NodeNumber to) const override {
    if (owners_.contains(p, to) || (!problem_.available(to) && !holders_.contains(p, to))) return kNoTransfer;
    const TransferCost added = costOfCopy(p, to, from);
    return added == kNoTransfer ? kNoTransfer : added - costOfCopy(p, from, from);
  }

  std::int64_t tieRank(std::uint32_t p, NodeNumber from, NodeNumber to) override {
    constexpr std::int64_t kOutranksSpread = std::int64_t{1} << 43;
    return spread_.rank(succession(p), succession(p, from, to)) -
           (bringsPrimary(p, to) ? kOutranksSpread : 0);
  }

  void transfer(std::uint32_t p, NodeNumber from, NodeNumber to) override {
    if (bringsPrimary(p, to)) --surplus_[holders_[p].front()];
    spread_.replace(succession(p), succession(p, from, to));
    owners_[p][owners_.position(p, from)] = to;
  }

  void offerTransfers(NodeNumber from, std::span<const std::uint32_t> partitions,
                      NodePrices& prices) override {
    constexpr std::size_t kMaxPools = 32;
    if (unoffered_.size() > kMaxPools) unoffered_.clear();
    for (std::size_t i = 0; i < partitions.size(); ++i) {
      // The rows are scattered over megabytes, so the search would mostly wait for memory.
      const std::uint32_t p = partitions[i], upcoming = partitions[std::min(i + 4, partitions.size() - 1)];
      owners_.prefetch(upcoming);
      holders_.prefetch(upcoming);
      const TransferCost saved = costOfCopy(p, from, from);
      for (const NodeNumber to : holders_[p]) {
        if (owners_.contains(p, to)) continue;
        const TransferCost added = costOfCopy(p, to, from);
        if (added != kNoTransfer) prices.offer(to, prices.extend(added - saved));
      }
      for (std::uint32_t count = 0; count < rules_.partitions[p].maxPerZone; ++count) {
        const NodePrices::Path path = prices.extend(costOfNewCopy(count) - saved);
        NodePool& pool = improvedBy(path, prices);
        if (pool.empty()) break;
        pool.extract([&](std::uint32_t zone) { return neighbors(p, zone, from) <= count; },
                     [&](NodeNumber to) {
                       if (owners_.contains(p, to)) return false;
                       prices.offer(to, path);
                       return true;
                     });
      }
    }
  }

  void pricesChanged(const NodePrices& prices) override {
    unoffered_.clear();
    receivers_.assign(problem_.nodeCount() + 2, {});
    for (const NodeNumber n : available_)
      if (prices.level(n) != kNobody) receivers_[prices.level(n)][prices.price(n)].add(n, zoneOf_[n]);
  }

  NodeNumber findReceiver(std::uint32_t p, NodeNumber from, const NodePrices& prices) override {
    const std::uint32_t level = prices.level(from) + 1;
    for (const NodeNumber to : holders_[p])
      if (prices.level(to) == level && prices.admits(from, to, cost(p, from, to))) return to;
    const TransferCost base = prices.price(from) - costOfCopy(p, from, from);
    for (std::uint32_t count = 0; count < rules_.partitions[p].maxPerZone; ++count) {
      const auto found = receivers_[level].find(base + costOfNewCopy(count));
      if (found == receivers_[level].end()) continue;
      NodePool& pool = found->second;
      for (NodeNumber to; (to = pickNewOwner(pool, p, from, count)) != kNobody; pool.remove(to, zoneOf_[to]))
        if (prices.level(to) == level) return to;
    }
    return kNobody;
  }

 private:
  using PoolsByPrice = std::map<TransferCost, NodePool>;

  TransferCost guessedPrice(NodeNumber n) const { return crowding_[zoneOf_[n]] * kSharedZone; }
  static TransferCost costOfNewCopy(std::uint32_t neighborCount) {
    return kNewCopy + neighborCount * kSharedZone;
  }

  std::uint32_t neighbors(std::uint32_t p, std::uint32_t zone, NodeNumber replaced) const {
    std::uint32_t count = 0;
    for (const NodeNumber n : owners_[p]) count += (n != replaced) & (zoneOf_[n] == zone);
    return count;
  }

  TransferCost costOfCopy(std::uint32_t p, NodeNumber node, NodeNumber replaced) const {
    const std::uint32_t count = neighbors(p, zoneOf_[node], replaced);
    if (node != replaced && count >= rules_.partitions[p].maxPerZone) return kNoTransfer;
    const std::uint32_t position = holders_.position(p, node);
    return count * kSharedZone + (position == kNobody) * kNewCopy - (position == 0) * kLostPrimary;
  }

  NodeNumber pickNewOwner(const NodePool& pool, std::uint32_t p, NodeNumber replaced, std::uint32_t count) {
    return pool.pick(
        ties_, [&](std::uint32_t zone) { return neighbors(p, zone, replaced) == count; },
        [&](NodeNumber n) { return !owners_.contains(p, n); });
  }

  // Returns the nodes to which this search has yet to offer the path.
  NodePool& improvedBy(NodePrices::Path path, const NodePrices& prices) {
    const auto [entry, isNew] = unoffered_.try_emplace(path);
    if (!isNew) return entry->second;
    for (const NodeNumber n : available_)
      if (prices.improves(n, path)) entry->second.add(n, zoneOf_[n]);
    return entry->second;
  }

  // Tells whether the copy lets a node with too few primaries take one directly from a node with too many.
  bool bringsPrimary(std::uint32_t p, NodeNumber to) const {
    return surplus_[to] < 0 && !holders_[p].empty() && surplus_[holders_[p].front()] > 0;
  }

  // Returns the longest-standing owners, with `to` in place of `from`.
  FailoverOrder succession(std::uint32_t p, NodeNumber from = kNobody, NodeNumber to = kNobody) const {
    if (!spread_.enabled()) return {};
    std::uint64_t first = ~std::uint64_t{0}, second = first, third = first;
    for (const NodeNumber owner : owners_[p]) {
      const NodeNumber n = owner == from ? to : owner;
      const std::uint64_t order = std::uint64_t{holders_.position(p, n)} << 32 | n;
      third = std::min(third, std::max(second, order));
      second = std::min(second, std::max(first, order));
      first = std::min(first, order);
    }
    return {static_cast<NodeNumber>(first), static_cast<NodeNumber>(second), static_cast<NodeNumber>(third)};
  }

  std::vector<NodeLoad> placeRegardlessOfLoads() {
    const std::vector<std::int64_t> held = holders_.loads(problem_.nodeCount());
    PoolsByPrice everyNode;
    for (const NodeNumber n : available_) {
      everyNode[guessedPrice(n)].add(n, zoneOf_[n]);
      for (std::int64_t load = held[n]; load < rules_.shares[n].high; ++load) vacancies_.push_back(n);
    }
    std::vector<NodeLoad> loads;
    for (NodeNumber n = 0; n < problem_.nodeCount(); ++n)
      loads.push_back({rules_.shares[n], 0, {}, guessedPrice(n)});
    for (std::uint32_t p = 0; p < owners_.size(); ++p) {
      const auto fix = [&](NodeNumber owner) {
        owners_.append(p, owner);
        ++loads[owner].fixed;
      };
      if (problem_.frozen[p]) std::ranges::for_each(holders_[p], fix);
      if (rules_.partitions[p].pin != kNobody) fix(rules_.partitions[p].pin);
      while (owners_[p].size() < rules_.partitions[p].copies) {
        const NodeNumber owner = cheapestOwner(p, everyNode);
        owners_.append(p, owner);
        std::vector<std::uint32_t>& shuffled = loads[owner].movable;
        shuffled.push_back(p);
        std::swap(shuffled.back(), shuffled[ties_.choose(shuffled.size())]);
      }
      spread_.add(succession(p));
    }
    return loads;
  }

  NodeNumber cheapestOwner(std::uint32_t p, const PoolsByPrice& everyNode) {
    NodeNumber best = kNobody;
    TransferCost least = kNoTransfer;
    for (const NodeNumber n : holders_[p]) {
      const TransferCost added = costAtStart(p, n);
      if (added >= least) continue;
      best = n;
      least = added;
    }
    for (const auto& [price, pool] : everyNode) {
      for (std::uint32_t count = 0; count < rules_.partitions[p].maxPerZone; ++count) {
        if (costOfNewCopy(count) - price >= least) break;
        const NodeNumber n = pickNewOwner(pool, p, kNobody, count);
        if (n == kNobody) continue;
        best = n;
        least = costOfNewCopy(count) - price;
      }
    }
    const NodeNumber vacant = holders_.contains(p, best) ? kNobody : takeVacancy(p, least);
    return vacant != kNobody ? vacant : best;
  }

  TransferCost costAtStart(std::uint32_t p, NodeNumber n) const {
    const TransferCost added = owners_.contains(p, n) ? kNoTransfer : costOfCopy(p, n, kNobody);
    return added == kNoTransfer ? kNoTransfer : added - guessedPrice(n);
  }

  // A copy that starts on a node below its share leaves less work for the flow.
  NodeNumber takeVacancy(std::uint32_t p, TransferCost least) {
    constexpr int kAttempts = 6;
    for (int attempt = 0; attempt < kAttempts && !vacancies_.empty(); ++attempt) {
      NodeNumber& slot = vacancies_[ties_.choose(vacancies_.size())];
      const NodeNumber n = slot;
      if (costAtStart(p, n) != least) continue;
      slot = vacancies_.back();
      vacancies_.pop_back();
      return n;
    }
    return kNobody;
  }

  const PlacementProblem& problem_;
  const CopyRules& rules_;
  const OwnerTable& holders_;
  const std::vector<std::uint32_t>& zoneOf_;
  OwnerTable owners_;
  const std::vector<std::uint32_t> crowding_;
  FailoverSpread spread_;
  std::vector<std::int64_t> surplus_;
  std::vector<NodeNumber> available_;  // It is ordered by zone.
  std::vector<NodeNumber> vacancies_;  // It names a node once for each copy that the node lacks.
  std::map<NodePrices::Path, NodePool> unoffered_;
  std::vector<PoolsByPrice> receivers_;  // The index is the level.
  TieBreaker ties_;
};

}  // namespace

OwnerTable cheapestCopies(const PlacementProblem& problem, const CopyRules& rules) {
  return CopyModel(problem, rules).solve();
}

}  // namespace clusterkit
