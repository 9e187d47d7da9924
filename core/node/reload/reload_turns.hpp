// One at a time: whoever reads the configuration anew and makes plugins of it, in the order in which they came. [loop]
#pragma once

#include <deque>
#include <utility>

#include "base/unique_function.hpp"

namespace clusterkit {

class ReloadTurns {
 public:
  // Runs `begin` when those before it have ended, perhaps at once. Whoever has the turn calls end().
  void take(Task begin) {
    if (std::exchange(taken_, true))
      waiting_.push_back(std::move(begin));
    else
      begin();
  }
  void end() {
    taken_ = !waiting_.empty();
    if (!taken_) return;
    Task next = std::move(waiting_.front());
    waiting_.pop_front();
    next();
  }

 private:
  std::deque<Task> waiting_;
  bool taken_ = false;
};

}  // namespace clusterkit
