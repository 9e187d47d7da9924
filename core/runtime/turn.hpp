// One turn of a loop, and the wake-ups of other threads that wait for its end. Whoever is woken then finds
// all that the turn had for it and takes it as one batch: one message to each follower and one wait for the
// disk for many writes. Woken by the first of them, it would take a few at a time, and each wake-up costs
// more than most tasks.
#pragma once

#include <utility>
#include <vector>

#include "runtime/event_loop.hpp"

namespace clusterkit {

// Lives on the stack of a loop's thread while that handles what came together; not nested. Within one, nobody
// may give another loop work and wait for it: that loop may still sleep.
class Turn {
 public:
  Turn();
  ~Turn();  // wakes
  Turn(const Turn&) = delete;
  Turn& operator=(const Turn&) = delete;

 private:
  friend void wakeAfterTurn(const void* whom, Task wake);
  void wakeAll();

  std::vector<std::pair<const void*, Task>> sleepers_;
  int heldBack_ = 0;
};

// Calls `wake` at the end of the turn that this thread is in, once for all calls with the same `whom`. Now if
// it is in none, and in a long turn after a few dozen calls.
void wakeAfterTurn(const void* whom, Task wake);

}  // namespace clusterkit
