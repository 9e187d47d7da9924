// The node prices (potentials) of the minimum-cost flow in `exchange`, and the Dijkstra search that updates
// them.
//
// A transfer never costs less than the receiver's price minus the sender's. It is "tight" if it costs exactly
// that. Only tight transfers keep the total cost minimal.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <queue>
#include <utility>
#include <vector>

#include "placement/owner_table.hpp"

namespace clusterkit {

using TransferCost = std::int64_t;
inline constexpr TransferCost kNoTransfer = TransferCost{1} << 62;

// A search is beginSearch(), then visitNext() with an offer() for each transfer from the visited node,
// repeatedly, and then endSearch(). NodePrices is pure, and not thread-safe.
class NodePrices {
 public:
  struct Path {
    TransferCost cost = kNoTransfer;
    std::uint32_t hops = 0;
    friend auto operator<=>(const Path&, const Path&) = default;
  };

  explicit NodePrices(std::vector<TransferCost> prices) : prices_(std::move(prices)) {}

  TransferCost price(NodeNumber node) const { return prices_[node]; }
  // Returns the number of tight transfers from a source of the last search to the node. Returns kNobody if
  // the search did not visit the node, or if the node was excluded since.
  std::uint32_t level(NodeNumber node) const { return levels_[node]; }
  // Returns whether any node that is not excluded has this level().
  bool hasLevel(std::uint32_t number) const { return levelSizes_[number] > 0; }
  // Tells whether a transfer is tight and leads to the next level.
  bool admits(NodeNumber from, NodeNumber to, TransferCost cost) const {
    return levels_[to] == levels_[from] + 1 && prices_[from] + cost == prices_[to];
  }
  // Takes a node out of its level until the next search. The node must have a level.
  void exclude(NodeNumber node) { --levelSizes_[std::exchange(levels_[node], kNobody)]; }

  void beginSearch(std::span<const NodeNumber> sources);
  // Visits the nearest node that has an offer and was not visited yet. Such a node must exist.
  NodeNumber visitNext();
  // Returns the path to the node that is being visited, extended by one transfer.
  Path extend(TransferCost cost) const { return {current_.cost + cost, current_.hops + 1}; }
  // Returns whether `path` is shorter than the best path to `to` that this search knows.
  bool improves(NodeNumber to, Path path) const { return reduced(to, path) < distances_[to]; }
  // Records `path` as a way to reach `to`, unless a path that is at least as short is known.
  void offer(NodeNumber to, Path path) {
    if (!improves(to, path)) return;
    distances_[to] = reduced(to, path);
    queue_.emplace(distances_[to], to);
  }
  // Changes the prices so that the shortest paths to all visited nodes are tight. The last node keeps price
  // 0.
  void endSearch();

 private:
  using Queued = std::pair<Path, NodeNumber>;

  Path reduced(NodeNumber to, Path path) const { return {path.cost - prices_[to], path.hops}; }

  std::vector<TransferCost> prices_;
  std::vector<std::uint32_t> levels_, levelSizes_;
  std::vector<Path> distances_;
  std::priority_queue<Queued, std::vector<Queued>, std::greater<>> queue_;
  Path current_;
  TransferCost radius_ = 0;
};

}  // namespace clusterkit
