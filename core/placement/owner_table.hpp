// The planner's working copy of a partition map: a short list of node numbers per partition, in one array.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>
#include <vector>

namespace clusterkit {

using NodeNumber = std::uint32_t;
inline constexpr NodeNumber kNobody = std::numeric_limits<NodeNumber>::max();

// OwnerTable has one row of owners for each partition `p`. A row holds at most `width` nodes, which the
// caller must ensure. A span is valid as long as the table. The class is not thread-safe.
class OwnerTable {
 public:
  OwnerTable() = default;
  OwnerTable(std::uint32_t partitions, std::size_t width)
      : partitions_(partitions), stride_(width + 1), cells_(partitions * stride_) {}

  std::uint32_t size() const { return partitions_; }
  std::span<NodeNumber> operator[](std::uint32_t p) {
    NodeNumber* row = cells_.data() + p * stride_;
    return {row + 1, *row};
  }
  std::span<const NodeNumber> operator[](std::uint32_t p) const {
    const NodeNumber* row = cells_.data() + p * stride_;
    return {row + 1, *row};
  }
  void prefetch(std::uint32_t p) const { __builtin_prefetch(cells_.data() + p * stride_); }
  // Returns the node's position in the row, or kNobody, which sorts after every position.
  std::uint32_t position(std::uint32_t p, NodeNumber node) const {
    const NodeNumber* row = cells_.data() + p * stride_;
    std::uint32_t found = kNobody;
    for (std::uint32_t i = 0; i < *row; ++i) found = row[i + 1] == node ? i : found;
    return found;
  }
  bool contains(std::uint32_t p, NodeNumber node) const { return position(p, node) != kNobody; }
  // Returns the number of rows that contain each node.
  std::vector<std::int64_t> loads(std::size_t nodeCount) const {
    std::vector<std::int64_t> counts(nodeCount);
    for (std::uint32_t p = 0; p < partitions_; ++p)
      for (const NodeNumber node : (*this)[p]) ++counts[node];
    return counts;
  }

  void append(std::uint32_t p, NodeNumber node) {
    NodeNumber* row = cells_.data() + p * stride_;
    row[++*row] = node;
  }
  // Moves a node of the row to an earlier position. The other nodes keep their order.
  void moveForward(std::uint32_t p, NodeNumber node, std::uint32_t to) {
    NodeNumber* row = (*this)[p].data();
    NodeNumber* from = row + position(p, node);
    std::rotate(row + to, from, from + 1);
  }

  friend bool operator==(const OwnerTable&, const OwnerTable&) = default;

 private:
  std::uint32_t partitions_ = 0;
  std::size_t stride_ = 1;
  std::vector<NodeNumber> cells_;  // Each row begins with its length.
};

}  // namespace clusterkit
