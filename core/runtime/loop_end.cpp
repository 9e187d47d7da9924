#include "runtime/loop_end.hpp"

#include <utility>

namespace clusterkit {

void dropWaitingTasks(std::vector<Task>& tasks, TimerQueue& timers, DescriptorPoll& descriptors) {
  while (!tasks.empty() || timers.nextWake() || descriptors.watchesAny()) {
    std::exchange(tasks, {}).clear();
    for (const TimerId timer : timers.due(MonotonicTime::max())) timers.cancel(timer);
    descriptors.clear();
  }
}

}  // namespace clusterkit
