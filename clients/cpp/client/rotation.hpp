// Chooses the node that a client asks.
#pragma once

#include <clusterkit/types.hpp>
#include <vector>

namespace clusterkit {

// Rotation stays with one node until that fails, and then takes the next one. It is not thread-safe.
class Rotation {
 public:
  // A node that did not respond is skipped for this long, unless no other node is left.
  static constexpr Duration kRest = std::chrono::seconds(5);

  // `nodes` must be at least 1.
  explicit Rotation(std::size_t nodes) : restsUntil_(nodes) {}

  // Appends a node.
  void add() { restsUntil_.emplace_back(); }
  // Returns the index of the node to ask. If all nodes are being skipped, it returns the one whose time ends
  // first.
  std::size_t choose(MonotonicTime now);
  // Records that `node` did not respond, and moves on.
  void silent(std::size_t node, MonotonicTime now);
  // Moves on if `node` is the current one, but does not skip it in the next round.
  void moveOn(std::size_t node);

 private:
  std::size_t current_ = 0;
  std::vector<MonotonicTime> restsUntil_;
};

}  // namespace clusterkit
