// Chooses the node that a client asks.
#pragma once

#include <clusterkit/types.hpp>
#include <optional>
#include <set>
#include <vector>

namespace clusterkit {

// Rotation stays with one node until that fails, and then takes the next one. It is not thread-safe.
//
// A gateway is an address that no member advertises, such as that of a load balancer. A firewall may drop the
// packets to all others. So if a gateway responded last, it gets another attempt after each silent node. If
// it may hang itself, it gets one after every two, which leaves time to reach a healthy node.
class Rotation {
 public:
  // A node that did not respond is skipped for this long, unless no other node is left.
  static constexpr Duration kSkipTime = std::chrono::seconds(5);

  // `nodes` must be at least 1.
  explicit Rotation(std::size_t nodes) : skippedUntil_(nodes) {}

  // Appends a node.
  void add() { skippedUntil_.emplace_back(); }
  // Returns the index of the node to ask. If all nodes are being skipped, it returns the one whose time ends
  // first.
  std::size_t choose(MonotonicTime now);
  // Records that `node` has served a request.
  void responded(std::size_t node, bool isGateway);
  // Records that `node` did not respond, and moves on.
  void silent(std::size_t node, MonotonicTime now);
  // Works like silent(), for a connection that was refused or reset before its timeout.
  void refused(std::size_t node, MonotonicTime now);
  // Moves on if `node` is the current one, but does not skip it in the next round.
  void moveOn(std::size_t node);
  bool isGateway(std::size_t node) const { return gateway_ == node; }

 private:
  bool isGatewayDue() const { return silentSinceGateway_.size() >= (gatewayRefuses_ ? 1U : 2U); }

  std::size_t current_ = 0;
  std::vector<MonotonicTime> skippedUntil_;
  std::optional<std::size_t> gateway_;
  bool gatewayRefuses_ = false;
  std::set<std::size_t> silentSinceGateway_;
};

}  // namespace clusterkit
