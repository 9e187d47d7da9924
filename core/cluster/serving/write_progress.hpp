// Counts the completed writes that show that a node serves. After a large write was lost on its way to the
// leader, smaller ones prove nothing, because a link may lose only large packets. It is pure, and for one
// thread at a time.
#pragma once

#include <algorithm>
#include <cstdint>

namespace clusterkit {

// Returns the size of a probe for a transport with this limit. It exceeds a jumbo frame, so the probe fails
// on a link that loses large packets.
constexpr std::uint64_t probeBytes(std::uint64_t maxMessage) {
  return std::min<std::uint64_t>(10'000, maxMessage / 2);
}

class WriteProgress {
 public:
  // Records a forwarded write that has timed out, or that a later one has overtaken.
  void onLost(std::uint64_t bytes, std::uint64_t maxMessage) {
    if (bytes > kAlwaysOnePacket) minBytes_ = std::max(minBytes_, std::min(bytes, probeBytes(maxMessage)));
  }
  // Records a completed write. `forwardedBytes` is its size, or 0 if this node has proposed it as the leader.
  void onCompleted(std::uint64_t forwardedBytes) {
    if (forwardedBytes != 0 && forwardedBytes < minBytes_) return;
    minBytes_ = 0;
    ++completed_;
  }

  // Returns how many writes have completed, without those that were too small to prove anything.
  std::uint64_t completed() const { return completed_; }

 private:
  static constexpr std::uint64_t kAlwaysOnePacket = 1000;  // IPv6 guarantees an MTU of 1,280 bytes.

  std::uint64_t minBytes_ = 0;  // The next write counts only if it has this size. A probe always has.
  std::uint64_t completed_ = 0;
};

}  // namespace clusterkit
