// How fast loads may move the partitions of one group: a twentieth of them a minute, and none twice in five minutes.
#pragma once

#include <algorithm>
#include <chrono>
#include <deque>
#include <string>
#include <unordered_set>

#include "clusterkit/types.hpp"

namespace clusterkit {

class LoadPace {
 public:
  void forgetOld(MonotonicTime now) {
    for (; !moves_.empty() && now - moves_.front().at >= kRest; moves_.pop_front())
      resting_.erase(moves_.front().partition);
  }
  void moved(const std::string& partition, MonotonicTime now) {
    moves_.push_back({partition, now});
    resting_.insert(partition);
  }

  bool rests(const std::string& partition) const { return resting_.contains(partition); }
  // A small group gets one move a minute.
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
