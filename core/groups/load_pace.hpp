// The rate limit for moves by load.
#pragma once

#include <algorithm>
#include <chrono>
#include <deque>
#include <string>
#include <unordered_set>

#include "clusterkit/types.hpp"

namespace clusterkit {

// LoadPace lets loads move at most 5 % of one group's partitions per minute, and no partition twice in five
// minutes. It is pure: the caller passes the time. It is not thread-safe.
class LoadPace {
 public:
  // Forgets the moves that are at least five minutes old, so that their partitions may move again.
  void forgetOld(MonotonicTime now) {
    for (; !moves_.empty() && now - moves_.front().at >= kRest; moves_.pop_front())
      resting_.erase(moves_.front().partition);
  }
  void moved(const std::string& partition, MonotonicTime now) {
    moves_.push_back({partition, now});
    resting_.insert(partition);
  }

  // Returns true if the partition has a recorded move that forgetOld() has not dropped.
  bool rests(const std::string& partition) const { return resting_.contains(partition); }
  // Returns how many more moves a group with `partitions` partitions may make now. A small group gets one
  // move per minute.
  std::size_t movesLeft(std::size_t partitions, MonotonicTime now) const {
    const auto isRecent = [now](const Move& move) { return now - move.at < std::chrono::minutes(1); };
    const std::size_t most = std::max<std::size_t>(1, partitions / 20);
    return most - std::min(most, static_cast<std::size_t>(std::ranges::count_if(moves_, isRecent)));
  }

 private:
  static constexpr Duration kRest = std::chrono::minutes(5);
  struct Move {
    std::string partition;
    MonotonicTime at;
  };
  std::deque<Move> moves_;
  std::unordered_set<std::string> resting_;
};

}  // namespace clusterkit
