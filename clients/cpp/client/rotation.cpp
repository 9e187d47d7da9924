#include "clients/cpp/client/rotation.hpp"

#include <algorithm>

namespace clusterkit {

std::size_t Rotation::choose(MonotonicTime now) {
  if (gateway_ && isGatewayDue()) return *gateway_;
  for (std::size_t i = 0; i < skippedUntil_.size(); ++i) {
    const std::size_t node = (current_ + i) % skippedUntil_.size();
    if (skippedUntil_[node] <= now) return current_ = node;
  }
  const auto first = std::min_element(skippedUntil_.begin(), skippedUntil_.end());
  return current_ = static_cast<std::size_t>(first - skippedUntil_.begin());
}

void Rotation::responded(std::size_t node, bool isGateway) {
  if (gateway_ == node && isGatewayDue()) current_ = node;
  if (isGateway) skippedUntil_[node] = {};
  gateway_ = isGateway ? std::optional(node) : std::nullopt;
  silentSinceGateway_.clear();
}

void Rotation::silent(std::size_t node, MonotonicTime now) {
  skippedUntil_[node] = now + kSkipTime;
  silentSinceGateway_.insert(node);
  moveOn(node);
}

void Rotation::refused(std::size_t node, MonotonicTime now) {
  silent(node, now);
  if (gateway_ == node) gatewayRefuses_ = true;
}

// If several threads meet the same failure, only the first one moves on.
void Rotation::moveOn(std::size_t node) {
  if (gateway_ == node) {
    silentSinceGateway_.clear();
    gatewayRefuses_ = false;
  }
  if (current_ == node) current_ = (node + 1) % skippedUntil_.size();
}

}  // namespace clusterkit
