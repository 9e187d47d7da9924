// Brings the loads of nodes within their shares by transferring partitions at the least total cost.
//
// This is a minimum-cost flow, solved by the primal-dual method. Each node has a price, and each partition
// always has the nodes that are best for it at these prices. A round updates the prices with one shortest-path
// search, and then makes all transfers that are tight at the new prices. Costs have few distinct values, so
// there are few rounds, however much moves.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "placement/fair_shares.hpp"
#include "placement/node_prices.hpp"

namespace clusterkit {

// A cost outranks a lesser one if it is this many times as high, because a path visits no node twice.
inline constexpr TransferCost kCostRank = TransferCost{1} << 17;
// No transfer costs or saves more than this.
inline constexpr TransferCost kMaxTransferCost = 32 * kCostRank * kCostRank;

struct NodeLoad {
  Share share;
  std::int64_t fixed = 0;              // The node cannot give this many partitions away.
  std::vector<std::uint32_t> movable;  // It can give these away, and prefers to give the first.
  TransferCost price = 0;              // This is a guess of the final price, and not negative.

  std::int64_t total() const { return fixed + static_cast<std::int64_t>(movable.size()); }
};

// Describes what is transferred: a copy of a partition, or the role of its primary.
class ExchangeModel {
 public:
  virtual ~ExchangeModel() = default;

  // Returns the change of the total cost, or kNoTransfer if `to` cannot receive the partition.
  virtual TransferCost cost(std::uint32_t partition, NodeNumber from, NodeNumber to) const = 0;
  // Ranks possible transfers of equal cost. A lower value is better.
  virtual std::int64_t tieRank(std::uint32_t partition, NodeNumber from, NodeNumber to) = 0;
  virtual void transfer(std::uint32_t partition, NodeNumber from, NodeNumber to) = 0;

  // Offers the search the cheapest transfer of one of these partitions to each other node.
  virtual void offerTransfers(NodeNumber from, std::span<const std::uint32_t> partitions,
                              NodePrices& prices) = 0;
  // The solver calls this after each search, before it asks for receivers.
  virtual void pricesChanged(const NodePrices&) {}
  // Returns a node to which the prices admit a transfer of the partition, or kNobody.
  virtual NodeNumber findReceiver(std::uint32_t partition, NodeNumber from, const NodePrices& prices) = 0;
};

// Minimizes first the total distance of the loads from their shares, and then the cost. At the start, each
// partition must be where its cost minus the prices of its nodes is least, regardless of loads. The guessed
// prices affect only the number of rounds.
void settleLoads(ExchangeModel& model, std::vector<NodeLoad> loads);

}  // namespace clusterkit
