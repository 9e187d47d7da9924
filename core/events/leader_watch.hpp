// Lets a follower notice that the leader does not serve a sink, which only the replicated cursor shows. The
// owner samples that cursor at a fixed interval. The class is pure, and not thread-safe.
#pragma once

#include <optional>
#include <utility>

#include "clusterkit/types.hpp"

namespace clusterkit {

class LeaderWatch {
 public:
  // Takes the cursor's position if events wait behind it, and nothing otherwise. Returns true once per
  // stall, at the second sample in a row with the same position.
  bool sample(std::optional<EventSeq> behindAt) {
    const bool stalled = behindAt && behindAt == behindAt_;
    behindAt_ = behindAt;
    return !std::exchange(reported_, stalled) && stalled;
  }

 private:
  std::optional<EventSeq> behindAt_;
  bool reported_ = false;
};

}  // namespace clusterkit
