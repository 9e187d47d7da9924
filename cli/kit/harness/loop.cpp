#include "cli/kit/harness/loop.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/units.hpp"
#include "cli/kit/harness/verdict.hpp"
#include "runtime/loop_end.hpp"

namespace clusterkit::kit {
namespace {

constexpr Duration kSimulatedTimeout = std::chrono::seconds(60);
constexpr std::uint64_t kSimulatedStart = 1'000'000'000'000;
// A condition may depend on what another thread changes without a post.
constexpr Duration kMaxSleep = std::chrono::milliseconds(10);

MonotonicTime timeOf(std::uint64_t ns) {
  return MonotonicTime(Duration(static_cast<std::int64_t>(std::min<std::uint64_t>(ns, INT64_MAX / 2))));
}

}  // namespace

Loop::Loop(Time time, Duration timeout)
    : time_(time), timeout_(simulated() ? kSimulatedTimeout : timeout), simulatedNow_(kSimulatedStart) {}

Loop::~Loop() {
  if (workers_) workers_->finish();
  dropWaitingTasks(posted_, timers_, descriptors_);
}

std::uint64_t Loop::now() const {
  if (simulated()) return simulatedNow_;
  return static_cast<std::uint64_t>(Duration(std::chrono::steady_clock::now().time_since_epoch()).count());
}

void Loop::post(Task task) {
  const std::lock_guard lock(mutex_);
  posted_.push_back(std::move(task));
  if (!onLoop()) descriptors_.wake();
}

bool Loop::offload(Task work) {
  if (simulated()) {
    post(std::move(work));
    return true;
  }
  const std::lock_guard lock(mutex_);
  if (!workers_) workers_ = std::make_unique<ThreadWorkers>();
  return workers_->tryRun(std::move(work));
}

std::uint64_t Loop::at(std::uint64_t when, Task task) {
  return timers_.add(timeOf(when), std::move(task)).value;
}

void Loop::turn(std::uint64_t until) {
  std::vector<Task> tasks;
  {
    const std::lock_guard lock(mutex_);
    tasks.swap(posted_);
  }
  const MonotonicTime wake = std::min(timeOf(until), timers_.nextWake().value_or(MonotonicTime::max()));
  const Duration idle = tasks.empty() ? std::max(wake - timeOf(now()), Duration(0)) : Duration(0);
  if (simulated())
    simulatedNow_ += static_cast<std::uint64_t>(idle.count());
  else
    descriptors_.poll(std::min(idle, kMaxSleep));
  for (Task& task : tasks) task();
  for (const TimerId timer : timers_.due(timeOf(now())))
    if (Task task = timers_.take(timer)) task();
  while (Task ready = descriptors_.takeReady()) ready();
}

bool Loop::runUntil(const Condition& done, Duration limit) {
  const std::uint64_t end = in(limit);
  while (!done()) {
    // One more turn runs after the limit, because the machine may have been paused.
    const bool last = now() >= end;
    turn(end);
    if (last) return done();
  }
  return true;
}

void Loop::runFor(Duration time) {
  runUntil([] { return false; }, time);
}

std::string Loop::waitedFor(const std::string& what) const {
  return "waited " + formatDuration(timeout_) + (simulated() ? " of simulated time" : "") + " for " + what;
}

void Loop::await(const Condition& done, const std::string& what) {
  if (!runUntil(done, timeout_)) fail(waitedFor(what));
}

bool Loop::expect(const Condition& done, const std::string& what) {
  if (runUntil(done, timeout_)) return true;
  breach(waitedFor(what));
  return false;
}

void Loop::retry(const std::function<void()>& attempt, Duration pause, const Condition& done,
                 const std::string& what) {
  for (const std::uint64_t end = in(timeout_); now() < end;) {
    attempt();
    if (runUntil(done, pause)) return;
  }
  fail(waitedFor(what));
}

}  // namespace clusterkit::kit
