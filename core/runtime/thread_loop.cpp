#include "runtime/thread_loop.hpp"

#include <pthread.h>
#include <sys/random.h>

#include <cerrno>
#include <future>
#include <system_error>
#include <utility>

#include "runtime/loop_end.hpp"
#include "runtime/turn.hpp"

namespace clusterkit {
namespace {

// How often what comes by descriptors is looked for while posted work does not end: each look is a system
// call.
constexpr Duration kLookEvery = std::chrono::microseconds(100);

}  // namespace

// Wakes the loop. A thread that has posted rings it at the end of its own turn, when the loop may be gone.
struct ThreadLoop::Bell {
  explicit Bell(ThreadLoop* sleeper) : loop(sleeper) {}
  void ring() {
    const std::lock_guard lock(mutex);
    if (loop != nullptr) loop->wakeIfAsleep();
  }

  std::mutex mutex;
  ThreadLoop* loop;
};

ThreadLoop::ThreadLoop(ThreadLoopOptions options)
    : options_(std::move(options)), bell_(std::make_shared<Bell>(this)) {}

// Tasks are left if the loop has never run, and timers if an owner has set them after the end.
ThreadLoop::~ThreadLoop() {
  stop();
  std::vector<Task> neverRun;
  takePosted(neverRun);
  neverRun.clear();
  dropWaitingTasks(turnEnd_, timers_, descriptors_);
  const std::lock_guard lock(bell_->mutex);
  bell_->loop = nullptr;
}

void ThreadLoop::run() {
  pthread_setname_np(pthread_self(), options_.name);
  thread_.store(std::this_thread::get_id());
  std::vector<Task> batch;
  while (waitForWork(batch)) {
    runTurn(batch);
    batch.clear();
  }
  batch.clear();
  dropWaitingTasks(turnEnd_, timers_, descriptors_);
  // From here on, whoever tears the node down may use what is tagged [loop].
  thread_.store(std::thread::id());
}

// The loop's own thread destroys the tasks that have not begun: what they own may use the timers.
void ThreadLoop::stop() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  descriptors_.wake();
}

void ThreadLoop::post(Task task) {
  std::shared_ptr<Bell> bell;
  {
    const std::lock_guard lock(mutex_);
    if (stopping_) return;
    posted_.push_back(std::move(task));
    if (!sleeping_) return;
    bell = bell_;
  }
  const void* const whom = bell.get();
  wakeAfterTurn(whom, [bell = std::move(bell)] { bell->ring(); });
}

void ThreadLoop::wakeIfAsleep() {
  {
    const std::lock_guard lock(mutex_);
    if (!std::exchange(sleeping_, false)) return;
  }
  descriptors_.wake();
}

void ThreadLoop::atTurnEnd(Task task) { turnEnd_.push_back(std::move(task)); }

TimerId ThreadLoop::timerAt(MonotonicTime when, Task task) { return timers_.add(when, std::move(task)); }

TimerId ThreadLoop::patientTimerAt(MonotonicTime when, Duration slack, Task task) {
  return timers_.add(when, std::move(task), slack);
}

bool ThreadLoop::cancel(TimerId timer) { return timers_.cancel(timer); }

MonotonicTime ThreadLoop::now() const { return std::chrono::steady_clock::now(); }

MonotonicTime ThreadLoop::coarseNow() const {
  timespec at{};
  ::clock_gettime(CLOCK_MONOTONIC_COARSE, &at);
  return MonotonicTime(std::chrono::seconds(at.tv_sec) + std::chrono::nanoseconds(at.tv_nsec));
}

WallTime ThreadLoop::wall() const { return std::chrono::system_clock::now(); }

void ThreadLoop::random(void* out, std::size_t bytes) {
  auto* at = static_cast<std::byte*>(out);
  while (bytes > 0) {
    const ssize_t n = ::getrandom(at, bytes, 0);
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) throw std::system_error(errno, std::generic_category(), "getrandom");
    at += n;
    bytes -= static_cast<std::size_t>(n);
  }
}

bool ThreadLoop::onLoop() const {
  const std::thread::id owner = thread_.load(std::memory_order_relaxed);
  return owner == std::this_thread::get_id() || owner == std::thread::id();
}

LoopStatistics ThreadLoop::statistics() const {
  return {turns_.load(), tasks_.load(), slowTasks_.load(), Duration(longestNs_.load())};
}

// False when the loop has to end.
bool ThreadLoop::waitForWork(std::vector<Task>& batch) {
  const std::optional<MonotonicTime> due = timers_.nextWake();
  for (;;) {
    bool idle = false;
    {
      const std::lock_guard lock(mutex_);
      idle = sleeping_ = posted_.empty() && !stopping_ && turnEnd_.empty();
    }
    if (idle || (descriptors_.watchesAny() && now() - lookedAt_ >= kLookEvery)) {
      const Duration forever = Duration::max();
      const Duration limit = !idle ? Duration(0) : due ? std::max(*due - now(), Duration(0)) : forever;
      descriptors_.poll(limit);
      lookedAt_ = now();
    }
    const bool goesOn = takePosted(batch);
    const bool nothing = batch.empty() && turnEnd_.empty() && !descriptors_.anyReady();
    if (!goesOn || !nothing || (due && *due <= now())) return goesOn;
  }
}

bool ThreadLoop::takePosted(std::vector<Task>& batch) {
  const std::lock_guard lock(mutex_);
  sleeping_ = false;
  posted_.swap(batch);
  return !stopping_;
}

void ThreadLoop::runTurn(std::vector<Task>& batch) {
  turns_.fetch_add(1, std::memory_order_relaxed);
  const Turn turn;
  MonotonicTime before = now();
  // Timers that the fired ones set wait for the next turn, so a turn always ends. Each is taken only when it
  // fires, so that until then it can be cancelled.
  for (const TimerId timer : timers_.due(before))
    if (Task task = timers_.take(timer)) before = runOne(task, before);
  while (Task ready = descriptors_.takeReady()) before = runOne(ready, before);
  for (Task& task : batch) before = runOne(task, before);
  std::vector<Task> ending;
  ending.swap(turnEnd_);
  for (Task& task : ending) before = runOne(task, before);
}

// One clock reading per task: the end of one is the start of the next.
MonotonicTime ThreadLoop::runOne(Task& task, MonotonicTime start) {
  task();
  task.reset();
  const MonotonicTime end = now();
  const Duration took = end - start;
  tasks_.fetch_add(1, std::memory_order_relaxed);
  if (took.count() > longestNs_.load(std::memory_order_relaxed))
    longestNs_.store(took.count(), std::memory_order_relaxed);
  if (took > options_.slowTask) {
    slowTasks_.fetch_add(1, std::memory_order_relaxed);
    if (options_.onSlowTask) options_.onSlowTask(took);
  }
  return end;
}

RunningLoop::RunningLoop(ThreadLoopOptions options) : loop_(std::move(options)) {
  // Wait for the thread's own mark: before it, every thread would count as being on the loop.
  std::promise<void> running;
  loop_.post([&running] { running.set_value(); });
  thread_ = std::thread([this] { loop_.run(); });
  running.get_future().wait();
}

RunningLoop::~RunningLoop() { stop(); }

void RunningLoop::call(Task task) {
  std::promise<void> done;
  loop_.post([&] {
    task();
    done.set_value();
  });
  done.get_future().wait();
}

void RunningLoop::stop() {
  loop_.stop();
  if (thread_.joinable()) thread_.join();
}

}  // namespace clusterkit
