// Serializes reloads.
#pragma once

#include <deque>
#include <utility>

#include "base/unique_function.hpp"

namespace clusterkit {

// ReloadTurns is an asynchronous first-in, first-out lock. Whoever reads the configuration again and creates
// plugins from it must hold the turn. Use it on the node loop.
class ReloadTurns {
 public:
  // Runs `begin` once all earlier holders have called end(), and inside this call if the turn is free. The
  // new holder must call end() exactly once.
  void take(Task begin) {
    if (std::exchange(taken_, true))
      waiting_.push_back(std::move(begin));
    else
      begin();
  }
  // Gives up the turn, and runs the next waiting task inside this call.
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
