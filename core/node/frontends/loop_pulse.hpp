// Whether a loop takes its turns, for other threads to see.
#pragma once

#include <functional>

#include "facade/local_node.hpp"
#include "runtime/event_loop.hpp"

namespace clusterkit {

// Call it on the loop's thread. It sets a timer for as long as the loop runs. The result may be called on any thread
// while the loop exists.
std::function<facade::LoopPulse()> watchPulseOf(EventLoop& loop);

}  // namespace clusterkit
