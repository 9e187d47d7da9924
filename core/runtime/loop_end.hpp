// The end of a loop. A task may own objects whose destructors cancel timers, give up descriptors or add further tasks.
#pragma once

#include <vector>

#include "runtime/descriptor_poll.hpp"
#include "runtime/timer_queue.hpp"

namespace clusterkit {

// Destroys all that waits, without running it. Each task has left its container by then, so all three can be used meanwhile.
void dropWaitingTasks(std::vector<Task>& tasks, TimerQueue& timers, DescriptorPoll& descriptors);

}  // namespace clusterkit
