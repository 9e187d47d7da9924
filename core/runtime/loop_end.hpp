// Cleans up a loop that has stopped. A task may own objects whose destructors cancel timers, stop watching
// descriptors or add further tasks.
#pragma once

#include <vector>

#include "runtime/descriptor_poll.hpp"
#include "runtime/timer_queue.hpp"

namespace clusterkit {

// Destroys all waiting tasks without running them. Each task leaves its container first, so its destructor
// may use all three containers.
void dropWaitingTasks(std::vector<Task>& tasks, TimerQueue& timers, DescriptorPoll& descriptors);

}  // namespace clusterkit
