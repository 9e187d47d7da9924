#include "clients/cpp/client/rotation.hpp"

#include <algorithm>

namespace clusterkit {

std::size_t Rotation::choose(MonotonicTime now) {
  for (std::size_t i = 0; i < restsUntil_.size(); ++i) {
    const std::size_t node = (current_ + i) % restsUntil_.size();
    if (restsUntil_[node] <= now) return current_ = node;
  }
  const auto first = std::min_element(restsUntil_.begin(), restsUntil_.end());
  return current_ = static_cast<std::size_t>(first - restsUntil_.begin());
}

void Rotation::silent(std::size_t node, MonotonicTime now) {
  restsUntil_[node] = now + kRest;
  moveOn(node);
}

// If several threads meet the same failure, only the first one moves on.
void Rotation::moveOn(std::size_t node) {
  if (current_ == node) current_ = (node + 1) % restsUntil_.size();
}

}  // namespace clusterkit
