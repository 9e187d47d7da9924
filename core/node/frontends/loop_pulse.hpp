// Lets other threads see whether a loop still runs its tasks.
#pragma once

#include <functional>

#include "facade/local_node.hpp"
#include "runtime/event_loop.hpp"

namespace clusterkit {

// Starts a timer that repeats for as long as the loop runs, and returns a function that reports how overdue
// the timer is. Call watchPulseOf() on the loop's thread. The result may be called on any thread while the
// loop exists.
std::function<facade::LoopPulse()> watchPulseOf(EventLoop& loop);

}  // namespace clusterkit
