#include "node/frontends/loop_pulse.hpp"

#include <pthread.h>

#include <algorithm>
#include <atomic>
#include <ctime>
#include <memory>

namespace clusterkit {
namespace {

constexpr std::chrono::milliseconds kBetweenBeats{500}, kBeatSlack{500};

struct LastBeat {
  clockid_t threadClock = CLOCK_THREAD_CPUTIME_ID;
  std::atomic<MonotonicTime> nextDue{};
  std::atomic<Duration> processorTime{};

  Duration processorTimeNow() const {
    timespec time{};
    if (::clock_gettime(threadClock, &time) != 0) return {};  // the thread has ended
    return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
  }
};

void beat(EventLoop& loop, const std::shared_ptr<LastBeat>& last) {
  const MonotonicTime next = loop.now() + kBetweenBeats;
  last->processorTime = last->processorTimeNow();
  last->nextDue = next + kBeatSlack;
  loop.patientTimerAt(next, kBeatSlack, [&loop, last] { beat(loop, last); });
}

}  // namespace

std::function<facade::LoopPulse()> watchPulseOf(EventLoop& loop) {
  const auto last = std::make_shared<LastBeat>();
  ::pthread_getcpuclockid(::pthread_self(), &last->threadClock);
  beat(loop, last);
  return [&loop, last] {
    const Duration silence = std::max(Duration(), loop.now() - last->nextDue.load());
    if (silence == Duration()) return facade::LoopPulse{};
    // The threshold is only 10 %, because a container with a CPU limit gets just a part of the time.
    return facade::LoopPulse{silence, last->processorTimeNow() - last->processorTime.load() > silence / 10};
  };
}

}  // namespace clusterkit
