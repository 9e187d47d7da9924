// Runs computations that are too long for one turn of a loop, and brings their completion back to the loop.
//
// All functions are [loop]. The work must own everything that it uses, because it may outlive this object.
// Neither the work nor its completion may throw.
#pragma once

#include <memory>
#include <utility>

#include "runtime/event_loop.hpp"
#include "runtime/loop_mailbox.hpp"

namespace clusterkit {

class BackgroundWork {
 public:
  // The loop and the workers outlive this object. Without workers, or when they refuse, the work runs as a
  // later task of the loop. That keeps a simulation deterministic.
  BackgroundWork(EventLoop& loop, Workers* workers) : loop_(loop), workers_(workers), mailbox_(loop) {}

  // Runs `work` and destroys it, then runs `done` on the loop, unless this object has been destroyed by then.
  // Neither runs inside this call. `done` may be empty.
  void run(Task work, Task done);

  // Destroys a value whose destructor may take long.
  template <class T>
  void destroy(T value) {
    run([doomed = std::make_unique<T>(std::move(value))] {}, {});
  }

 private:
  EventLoop& loop_;
  Workers* workers_;
  LoopMailbox mailbox_;
};

}  // namespace clusterkit
