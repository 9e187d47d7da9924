#include "placement/exchange.hpp"

#include <algorithm>
#include <utility>

#include "placement/tie_breaker.hpp"

namespace clusterkit {

namespace {

constexpr TransferCost kImbalance = kMaxTransferCost * kCostRank;

// These limit the partitions that are compared by tieRank(), for one transfer and for a whole plan. A small
// plan needs the careful choice, whereas chance evens out a large one.
constexpr std::int64_t kMaxCandidates = 128;
constexpr std::int64_t kCandidateBudget = 1 << 16;

std::vector<TransferCost> guessedPrices(std::span<const NodeLoad> loads) {
  std::vector<TransferCost> prices(loads.size() + 1);
  std::ranges::transform(loads, prices.begin(), &NodeLoad::price);
  return prices;
}

// Each node has a target load, and its excess is its load minus that target. An extra vertex, the hub, lets
// targets change: a unit that a node sends to the hub raises its target, and one that it receives lowers it.
// That is free within the node's share, and costs kImbalance outside of it, so a solution always exists.
class FlowSolver {
 public:
  FlowSolver(ExchangeModel& model, std::vector<NodeLoad> loads)
      : model_(model),
        loads_(std::move(loads)),
        hub_(static_cast<NodeNumber>(loads_.size())),
        prices_(guessedPrices(loads_)),
        targets_(hub_),
        excess_(hub_ + 1) {
    for (NodeNumber n = 0; n < hub_; ++n) {
      const Share& share = loads_[n].share;
      targets_[n] = loads_[n].price > 0 ? share.low : std::clamp(loads_[n].total(), share.low, share.high);
      excess_[n] = loads_[n].total() - targets_[n];
      excess_[hub_] -= excess_[n];
    }
    std::int64_t units = 1;
    for (const std::int64_t excess : excess_) units += std::max<std::int64_t>(excess, 0);
    candidates_ = static_cast<std::size_t>(std::min(kCandidateBudget / units, kMaxCandidates));
  }

  void run() {
    for (auto sources = overloaded(); !sources.empty(); sources = overloaded()) {
      updatePrices(sources);
      cursors_.assign(hub_ + 1, 0);
      // The sources take turns, so that each receiver gets partitions from many of them.
      while (!sources.empty()) {
        std::size_t kept = 0;
        for (const NodeNumber source : sources)
          if (sendOne(source) && excess_[source] > 0) sources[kept++] = source;
        sources.resize(kept);
      }
      for (NodeLoad& load : loads_) std::erase(load.movable, kTransferred);
    }
  }

 private:
  static constexpr std::uint32_t kTransferred = kNobody;

  std::vector<NodeNumber> overloaded() const {
    std::vector<NodeNumber> nodes;
    for (NodeNumber n = 0; n <= hub_; ++n)
      if (excess_[n] > 0) nodes.push_back(n);
    return nodes;
  }

  TransferCost costToRaise(NodeNumber n) const {
    const Share& share = loads_[n].share;
    return targets_[n] < share.low ? -kImbalance : targets_[n] < share.high ? 0 : kImbalance;
  }
  TransferCost costToLower(NodeNumber n) const {
    const Share& share = loads_[n].share;
    return targets_[n] > share.high ? -kImbalance : targets_[n] > share.low ? 0 : kImbalance;
  }

  void updatePrices(std::span<const NodeNumber> sources) {
    auto underloaded = std::ranges::count_if(excess_, [](std::int64_t excess) { return excess < 0; });
    prices_.beginSearch(sources);
    for (;;) {
      const NodeNumber from = prices_.visitNext();
      if (excess_[from] < 0 && --underloaded == 0) break;
      if (from == hub_) {
        for (NodeNumber to = 0; to < hub_; ++to) prices_.offer(to, prices_.extend(costToLower(to)));
      } else {
        prices_.offer(hub_, prices_.extend(costToRaise(from)));
        model_.offerTransfers(from, loads_[from].movable, prices_);
      }
    }
    prices_.endSearch();
    model_.pricesChanged(prices_);
  }

  // Sends one unit along the levels to an underloaded node. A node that cannot is excluded for this round.
  bool sendOne(NodeNumber from) {
    const NodeNumber to = from == hub_ ? sendFromHub() : sendFromNode(from);
    if (to == kNobody) {
      prices_.exclude(from);
      return false;
    }
    --excess_[from];
    ++excess_[to];
    return true;
  }

  bool makeSpace(NodeNumber node) { return excess_[node] < 0 || sendOne(node); }

  NodeNumber sendFromHub() {
    for (std::uint32_t& to = cursors_[hub_]; to < hub_; ++to) {
      if (!prices_.admits(hub_, to, costToLower(to)) || !makeSpace(to)) continue;
      --targets_[to];
      return to;
    }
    return kNobody;
  }

  NodeNumber sendFromNode(NodeNumber from) {
    if (prices_.admits(from, hub_, costToRaise(from)) && makeSpace(hub_)) {
      ++targets_[from];
      return hub_;
    }
    std::vector<std::uint32_t>& movable = loads_[from].movable;
    std::uint32_t& cursor = cursors_[from];
    while (cursor < movable.size() && prices_.hasLevel(prices_.level(from) + 1)) {
      const NodeNumber to = model_.findReceiver(movable[cursor], from, prices_);
      if (to == kNobody) {
        ++cursor;
        continue;
      }
      // Making space may transfer another copy of this partition. This transfer stays tight all the same,
      // because the levels would otherwise have had a shortcut.
      if (!makeSpace(to)) continue;
      putBestFirst(std::span(movable).subspan(cursor), from, to);
      const std::uint32_t partition = std::exchange(movable[cursor++], kTransferred);
      model_.transfer(partition, from, to);
      loads_[to].movable.push_back(partition);
      return to;
    }
    return kNobody;
  }

  // The transfer of the first partition is tight, before and after the call.
  void putBestFirst(std::span<std::uint32_t> partitions, NodeNumber from, NodeNumber to) {
    if (candidates_ < 2) return;
    std::size_t best = 0;
    std::int64_t bestRank = model_.tieRank(partitions[0], from, to);
    for (std::size_t tried = 1; tried < std::min(candidates_, partitions.size()); ++tried) {
      const std::size_t i = partitions.size() <= candidates_ ? tried : ties_.choose(partitions.size());
      if (!prices_.admits(from, to, model_.cost(partitions[i], from, to))) continue;
      if (const std::int64_t rank = model_.tieRank(partitions[i], from, to); rank < bestRank) {
        best = i;
        bestRank = rank;
      }
    }
    std::swap(partitions[0], partitions[best]);
  }

  ExchangeModel& model_;
  std::vector<NodeLoad> loads_;
  const NodeNumber hub_;
  NodePrices prices_;
  std::vector<std::int64_t> targets_, excess_;
  std::vector<std::uint32_t> cursors_;  // A vertex has no admitted transfer before its cursor in this round.
  std::size_t candidates_ = 0;
  TieBreaker ties_;
};

}  // namespace

void settleLoads(ExchangeModel& model, std::vector<NodeLoad> loads) {
  FlowSolver(model, std::move(loads)).run();
}

}  // namespace clusterkit
