#include "runtime/log_writer.hpp"

#include <pthread.h>
#include <signal.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>

namespace clusterkit {

class LogWriter::Queue : public std::enable_shared_from_this<Queue> {
 public:
  using Clock = std::chrono::steady_clock;
  using Lock = std::unique_lock<std::mutex>;
  static constexpr std::chrono::seconds kBlockedAfter{1}, kFlushTimeout{3};
  // Callers earn 1 ms of waiting in every 50 ms, and can save up this much.
  static constexpr std::chrono::milliseconds kMaxWait{20};
  static constexpr int kTimePerWait = 50;

  struct Line {
    std::shared_ptr<const LogOutput> output;
    LogLevel level = LogLevel::Info;
    std::string text;  // If it is empty, the entry only hands its output to the thread, which closes it.
    std::uint64_t counts = 1;  // The number of lines to report as dropped if this one is not written.
    bool isReport = false;     // It is true for a report of dropped lines, which are already counted.
  };

  void startThread();
  void push(Line line);
  void awaitWritten(Lock& lock);
  void dropQueued();
  bool isBlocked() const { return writingSince && Clock::now() - *writingSince >= kBlockedAfter; }
  bool isIdle() const { return lines.empty() && !writingSince; }

  std::mutex mutex;  // guards all members
  std::condition_variable work, progress;
  FormatDropped formatDropped;
  std::shared_ptr<const LogOutput> output;
  std::deque<Line> lines;
  std::size_t bytes = 0;
  std::uint64_t pushed = 0, finished = 0;
  std::uint64_t dropped = 0, unreported = 0;
  // After an overflow, lines are dropped until half of the queue is free, so that there are few gaps.
  bool overflowed = false;
  std::optional<Clock::time_point> writingSince;
  Clock::time_point waitsPaidAt;  // The time at which the waits so far will have been earned.
  std::uint64_t generation = 0;   // A thread of an earlier generation exits.
  std::thread thread;

 private:
  void run(std::uint64_t ownGeneration);
  void noteResult(const Line& line, bool written);
};

// The thread blocks all signals, including the SIGPIPE of a closed reader.
void LogWriter::Queue::startThread() {
  struct BlockedSignals {
    BlockedSignals() {
      sigset_t all;
      sigfillset(&all);
      pthread_sigmask(SIG_SETMASK, &all, &before);
    }
    ~BlockedSignals() { pthread_sigmask(SIG_SETMASK, &before, nullptr); }
    sigset_t before;
  } const blocked;
  std::thread next([self = shared_from_this(), own = generation + 1] { self->run(own); });
  ++generation;
  if (thread.joinable()) thread.detach();
  thread = std::move(next);
}

void LogWriter::Queue::push(Line line) {
  bytes += line.text.size();
  lines.push_back(std::move(line));
  ++pushed;
  work.notify_all();
}

void LogWriter::Queue::awaitWritten(Lock& lock) {
  const Clock::time_point start = Clock::now();
  const Clock::duration debt = std::max(waitsPaidAt, start) - start;
  const Clock::duration allowed = kMaxWait - debt / kTimePerWait;
  if (allowed <= Clock::duration::zero() || isBlocked()) return;
  progress.wait_for(lock, allowed, [this, own = pushed] { return finished >= own; });
  waitsPaidAt = std::max(waitsPaidAt, start) + std::min(Clock::now() - start, allowed) * kTimePerWait;
}

// The entries stay without their text, because closing an output can block, too.
void LogWriter::Queue::dropQueued() {
  for (Line& line : lines) {
    if (!line.text.empty()) noteResult(line, false);
    line.text = {};
  }
  bytes = 0;
  overflowed = false;
}

void LogWriter::Queue::run(std::uint64_t ownGeneration) {
  ::pthread_setname_np(::pthread_self(), "ck-log");
  Lock lock(mutex);
  for (;;) {
    work.wait(lock, [&] { return generation != ownGeneration || !lines.empty(); });
    if (generation != ownGeneration) return;
    Line line = std::move(lines.front());
    lines.pop_front();
    bytes -= line.text.size();
    writingSince = Clock::now();
    lock.unlock();
    const bool written = line.text.empty() || line.output->write(line.level, line.text);
    line.output.reset();
    lock.lock();
    if (generation != ownGeneration) return;
    writingSince.reset();
    ++finished;
    noteResult(line, written);
    progress.notify_all();
  }
}

void LogWriter::Queue::noteResult(const Line& line, bool written) {
  const bool hasSpace = bytes <= kQueueBytes / 2;
  if (hasSpace) overflowed = false;
  if (!written) {
    dropped += line.isReport ? 0 : 1;
    unreported += line.counts;
  } else if (hasSpace && unreported > 0) {
    const std::uint64_t count = std::exchange(unreported, 0);
    push({output, LogLevel::Warn, formatDropped(output->format(), count), count, true});
  }
}

LogWriter::LogWriter(LogOutput output, FormatDropped formatDropped) : queue_(std::make_shared<Queue>()) {
  const Queue::Lock lock(queue_->mutex);
  queue_->formatDropped = std::move(formatDropped);
  queue_->output = std::make_shared<const LogOutput>(std::move(output));
  queue_->startThread();
}

LogWriter::~LogWriter() {
  flush();
  Queue::Lock lock(queue_->mutex);
  const bool idle = queue_->isIdle();
  ++queue_->generation;
  queue_->work.notify_all();
  lock.unlock();
  if (idle)
    queue_->thread.join();
  else
    queue_->thread.detach();
}

void LogWriter::write(LogLevel level, const Format& format) {
  Queue& queue = *queue_;
  Queue::Lock lock(queue.mutex);
  if (queue.bytes >= kQueueBytes) queue.overflowed = true;
  if (level == LogLevel::Error ? queue.bytes >= kQueueBytes + kQueueBytes / 16 : queue.overflowed) {
    ++queue.dropped;
    ++queue.unreported;
    return;
  }
  queue.push({queue.output, level, format(queue.output->format())});
  queue.awaitWritten(lock);
}

void LogWriter::redirect(LogOutput output) {
  Queue& queue = *queue_;
  const Queue::Lock lock(queue.mutex);
  // A file with the same name is most likely on the same hanging file system.
  const bool escapes = queue.isBlocked() && output.file() != queue.output->file();
  queue.push({std::exchange(queue.output, std::make_shared<const LogOutput>(std::move(output))), {}, {}, 0});
  if (!escapes) return;
  try {
    queue.startThread();
  } catch (const std::system_error&) {
    return;  // the blocked thread continues with the new output when its write returns
  }
  queue.writingSince.reset();
  ++queue.finished;
  queue.dropQueued();
}

void LogWriter::flush() {
  Queue& queue = *queue_;
  Queue::Lock lock(queue.mutex);
  const auto end = Queue::Clock::now() + Queue::kFlushTimeout;
  while (!queue.isIdle() && !queue.isBlocked() && Queue::Clock::now() < end)
    queue.progress.wait_until(
        lock, std::min(end, queue.writingSince.value_or(Queue::Clock::now()) + Queue::kBlockedAfter));
}

std::shared_ptr<const LogOutput> LogWriter::output() const {
  const Queue::Lock lock(queue_->mutex);
  return queue_->output;
}

std::uint64_t LogWriter::dropped() const {
  const Queue::Lock lock(queue_->mutex);
  return queue_->dropped;
}

}  // namespace clusterkit
