#include "placement/node_prices.hpp"

#include <algorithm>

namespace clusterkit {

void NodePrices::beginSearch(std::span<const NodeNumber> sources) {
  levels_.assign(prices_.size(), kNobody);
  levelSizes_.assign(prices_.size() + 1, 0);
  distances_.assign(prices_.size(), Path());
  queue_ = {};
  for (const NodeNumber source : sources) offer(source, {prices_[source], 0});
}

NodeNumber NodePrices::visitNext() {
  while (levels_[queue_.top().second] != kNobody) queue_.pop();
  const auto [distance, node] = queue_.top();
  levels_[node] = distance.hops;
  ++levelSizes_[distance.hops];
  radius_ = distance.cost;
  current_ = {distance.cost + prices_[node], distance.hops};
  return node;
}

void NodePrices::endSearch() {
  const TransferCost shift = std::min(distances_.back().cost, radius_);
  for (std::size_t n = 0; n < prices_.size(); ++n)
    prices_[n] += std::min(distances_[n].cost, radius_) - shift;
}

}  // namespace clusterkit
