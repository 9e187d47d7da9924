// The store's thread. Each turn writes all queued batches as one transaction, so the next group accumulates
// during the sync. The turn then does one slice of snapshot work.
//
// On a full disk, the transaction is retried until it fits or the store stops, and new batches are refused
// meanwhile. Any other write failure is fatal.
#pragma once

#include <pthread.h>

#include <algorithm>
#include <chrono>
#include <clusterkit/key_value/batch.hpp>
#include <clusterkit/key_value/journal.hpp>
#include <clusterkit/key_value/store_folder.hpp>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>
#include <variant>
#include <vector>

namespace clusterkit::key_value {

// A job for the store's thread. Either `run` eventually returns true, or `failed` is called once.
struct Task {
  // Returns false to be called again in the next turn. Only snapshot work may do that.
  std::function<bool()> run;
  std::function<void(const ck_error&)> failed;  // if unset, a failure is fatal for the store
};

class Writer {
 public:
  struct Limits {
    std::uint64_t queueBytes;
    std::chrono::nanoseconds markSyncDelay, spaceRetry;
  };

  Writer(Host host, const ck_store_host_1& upcalls, Limits limits, StoreFolder& folder, Journal& journal)
      : host_(host), upcalls_(upcalls), limits_(limits), folder_(folder), journal_(journal), thread_([this] {
          run();
        }) {}
  ~Writer() {
    stop([] {});
    thread_.join();
  }

  // Returns CK_OK if a batch may be pushed now, and CK_FATAL after a failure. After CK_AGAIN or CK_NO_SPACE,
  // the `writable` upcall announces when to retry. [loop]
  ck_status admits() {
    const std::lock_guard lock(mutex_);
    if (failure_) return CK_FATAL;
    if (!full_ && queuedBytes_ < limits_.queueBytes) return CK_OK;
    owesWritable_ = true;
    return full_ ? CK_NO_SPACE : CK_AGAIN;
  }
  void push(Batch batch) {  // [loop]
    const Clock::time_point due = batch.sync ? atOnce : Clock::now() + lazyDelay;
    enqueue(due, [&] {
      queuedBytes_ += batch.size;
      steps_.emplace_back(std::move(batch));
    });
  }
  // Queues a task that runs in order with the batches. [loop]
  void push(Task task) {
    enqueue(atOnce, [&] { steps_.emplace_back(std::move(task)); });
  }
  // Queues a task that runs after all earlier batches, and in order with other snapshot work. [loop]
  void pushSnapshotWork(Task task) {
    enqueue(atOnce, [&] { snapshotWork_.push_back(std::move(task)); });
  }
  // Runs the task once all changes so far are durable. Only a running task may call this.
  void afterCommit(Task task) { afterCommit_.push_back(std::move(task)); }
  // Finishes the queued work, closes the directory, and calls `stopped` on the store's thread. [loop]
  void stop(std::function<void()> stopped) {
    enqueue(atOnce, [&] {
      if (!stopped_) stopped_ = std::move(stopped);
    });
  }

 private:
  using Clock = std::chrono::steady_clock;
  using Step = std::variant<Batch, Task>;
  static constexpr Clock::time_point atOnce{}, never = Clock::time_point::max();
  // how long a batch without SYNC waits for others
  static constexpr std::chrono::milliseconds lazyDelay{20};

  // Notifies after unlocking, because the woken thread would otherwise block on the mutex immediately.
  template <class Add>
  void enqueue(Clock::time_point due, Add add) {
    std::unique_lock lock(mutex_);
    add();
    if (due >= stepsDue_) return;
    stepsDue_ = due;
    lock.unlock();
    wake_.notify_one();
  }

  void run() {
    pthread_setname_np(pthread_self(), "ck-store");
    std::vector<Step> steps;
    for (bool last = false; !last;) {
      last = gather(steps);
      for (Step& step : steps) std::visit([this](auto& each) { perform(each); }, step);
      steps.clear();
      if (!failure_ && (!full_ || last || Clock::now() >= retryAt_)) commit();
      if (slice_ && perform(*slice_)) slice_.reset();
      if (!failure_ && !folder_.highWater().synced() && (last || Clock::now() >= markDue_)) syncMark();
    }
    if (!failure_ && full_) giveUp();
    folder_.close();
    stopped_();
  }

  // Waits for work. Returns true if this is the last turn.
  bool gather(std::vector<Step>& steps) {
    std::unique_lock lock(mutex_);
    while (!stopped_ && !slice_ && snapshotWork_.empty()) {
      const Clock::time_point due = std::min(stepsDue_, ownWorkDue());
      if (due == never)
        wake_.wait(lock);
      else if (due != atOnce && Clock::now() < due)
        wake_.wait_until(lock, due);
      else
        break;
    }
    steps.swap(steps_);
    stepsDue_ = never;
    if (!slice_ && !snapshotWork_.empty()) {
      slice_ = std::move(snapshotWork_.front());
      snapshotWork_.pop_front();
    }
    return stopped_ && !slice_;
  }
  Clock::time_point ownWorkDue() const {
    if (failure_) return never;
    const Clock::time_point commitDue = full_ ? retryAt_ : journal_.hasChanges() ? atOnce : never;
    return folder_.highWater().synced() ? commitDue : std::min(commitDue, markDue_);
  }

  void perform(Batch& batch) {
    if (failure_) return;
    try {
      journal_.apply(batch);
      appliedSeq_ = batch.seq;
      appliedBytes_ += batch.size;
    } catch (...) {
      fail(currentError());
    }
  }
  // Returns true if the task has finished or failed.
  bool perform(Task& task) {
    ck_error why{};
    bool isFinal = !task.failed;
    try {
      if (!failure_) return task.run();
      why = *failure_;
    } catch (const WriteFailed&) {
      why = currentError();
      isFinal = true;
    } catch (...) {
      why = currentError();
    }
    if (isFinal) fail(why);
    if (task.failed) task.failed(why);
    return true;
  }

  void commit() {
    try {
      if (journal_.hasChanges()) {
        if (folder_.highWater().synced()) markDue_ = Clock::now() + limits_.markSyncDelay;
        const std::uint64_t start = host_.now();
        journal_.commit();
        host_.timing("store_commit_seconds", static_cast<double>(host_.now() - start) * 1e-9);
      }
    } catch (...) {
      const ck_error why = currentError();
      return why.code == CK_NO_SPACE ? waitForRoom(why) : fail(why);
    }
    settle();
  }

  void settle() {
    if (full_) host_.log(CK_LOG_INFO, "store_disk_has_space");
    bool writable = false;
    {
      const std::lock_guard lock(mutex_);
      full_ = false;
      queuedBytes_ -= std::exchange(appliedBytes_, 0);
      if (queuedBytes_ <= limits_.queueBytes / 2) writable = std::exchange(owesWritable_, false);
    }
    if (std::exchange(durableSeq_, appliedSeq_) != appliedSeq_)
      upcalls_.durable(host_.raw()->cx, durableSeq_, nullptr);
    for (Task& task : std::exchange(afterCommit_, {})) perform(task);
    if (writable) upcalls_.writable(host_.raw()->cx);
  }

  void waitForRoom(const ck_error& why) {
    retryAt_ = Clock::now() + limits_.spaceRetry;
    if (!full_) host_.log(CK_LOG_ERROR, "store_disk_full", {{"reason", why.msg}});
    const std::lock_guard lock(mutex_);
    full_ = owesWritable_ = true;
  }

  // A mark that lags behind the database is safe, so a full disk only postpones its sync.
  void syncMark() {
    try {
      folder_.highWater().sync();
    } catch (...) {
      const ck_error why = currentError();
      if (why.code != CK_NO_SPACE) return fail(why);
      markDue_ = Clock::now() + limits_.spaceRetry;
    }
  }

  // The reason goes to the host before a submit can be refused because of it.
  void fail(const ck_error& why) {
    if (failure_) return;
    {
      const std::lock_guard lock(mutex_);
      upcalls_.durable(host_.raw()->cx, durableSeq_, &why);
      host_.fatal(why);
      failure_ = why;
    }
    failWaiting(why);
  }
  void giveUp() {
    const ck_error why =
        makeError(CK_NO_SPACE, "stopped without space on the disk: the last batches are lost");
    if (appliedSeq_ != durableSeq_) upcalls_.durable(host_.raw()->cx, durableSeq_, &why);
    failWaiting(why);
  }
  void failWaiting(const ck_error& why) {
    for (Task& task : std::exchange(afterCommit_, {})) task.failed(why);
  }

  const Host host_;
  const ck_store_host_1& upcalls_;
  const Limits limits_;

  // Only the store's thread uses this group of members.
  StoreFolder& folder_;
  Journal& journal_;
  std::optional<Task> slice_;  // the work on a snapshot that is under way
  std::vector<Task> afterCommit_;
  std::uint64_t appliedSeq_ = 0, durableSeq_ = 0, appliedBytes_ = 0;
  Clock::time_point retryAt_, markDue_;

  std::mutex mutex_;
  std::condition_variable wake_;
  std::vector<Step> steps_;
  std::deque<Task> snapshotWork_;
  Clock::time_point stepsDue_ = never;
  std::uint64_t queuedBytes_ = 0;  // the size of all batches that are not yet durable
  bool owesWritable_ = false;
  std::function<void()> stopped_;
  // Only the store's thread changes these two, so it reads them without the lock.
  bool full_ = false;
  std::optional<ck_error> failure_;

  std::thread thread_;  // last: it uses all of the above
};

}  // namespace clusterkit::key_value
