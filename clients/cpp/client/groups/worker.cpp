// Implements the public Worker, which runs callbacks for the steps of a KeptWorker.
#include <clusterkit/worker.hpp>

#include <condition_variable>
#include <iostream>
#include <mutex>
#include <optional>
#include <set>
#include <thread>
#include <tuple>
#include <utility>

#include "base/text.hpp"
#include "clients/cpp/client/groups/callback_threads.hpp"
#include "clients/cpp/client/groups/grant_lease.hpp"
#include "clients/cpp/client/groups/kept_worker.hpp"
#include "os/fork.hpp"
#include "os/waits.hpp"

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr Duration kFirstGainPause = 100ms, kMaxGainPause = 30s;
constexpr double kHighestWorkerLoad = 1e18;

// Runs the callback, and returns the message of its exception, if it throws.
template <class Callback, class Argument>
std::optional<std::string> failureOf(const Callback& callback, const Argument& argument) {
  try {
    if (callback) callback(argument);
    return std::nullopt;
  } catch (const std::exception& error) {
    return error.what();
  } catch (...) {
    return "an exception that is not a std::exception";
  }
}

void refuseIf(bool isInherited, const char* what) {
  if (isInherited)
    throw ClientError("forked", std::string(what) +
                                    " belongs to the parent of this process: make a new one after the fork");
}

}  // namespace

bool Grant::held() const {
  if (!lease) return false;
  refuseIf(lease->isInherited(), "the worker of this grant");
  return lease->held();
}

MonotonicTime Grant::heldUntil() const {
  if (!lease) return {};
  refuseIf(lease->isInherited(), "the worker of this grant");
  const MonotonicTime now = std::chrono::steady_clock::now();
  return now + (lease->endsAt() - bootNow());
}

void Grant::fail(const std::string& reason) const {
  if (held()) lease->fail(reason);
}

void Grant::progress() const {
  if (held()) lease->progress();
}

struct Worker::Parts {
  Parts(const std::vector<std::string>& addresses, std::string name, WorkerOptions chosen,
        const ClientOptions& client)
      : group(std::move(name)),
        options(std::move(chosen)),
        kept(addresses, group, options, accessOf(client, addresses), client.timeout) {
    if (!kept.awaitStart(client.timeout)) throw kept.lastFailure();
  }

  // At most two calls are queued for a partition, because its next Start follows stopped().
  void dispatch() {
    for (bool left = false; !left;) {
      const KeptWorker::Updates updates = kept.next();
      for (const KeptWorker::Step& step : updates.steps)
        callbacks.post(step.grant.partition,
                       [this, step] { step.starts ? gain(step.grant) : lose(step.grant); });
      for (const ClientError& problem : updates.problems) report(problem);
      const std::lock_guard guard(mutex);
      stepped.notify_all();
      left = updates.left;
    }
  }

  // No callback runs for a grant that has ended before its turn.
  void gain(const Grant& grant) {
    std::unique_lock guard(mutex);
    int failedStarts = 0;
    for (Duration pause = kFirstGainPause; grant.held();
         pause = doubledPause(pause, kFirstGainPause, kMaxGainPause)) {
      begun.insert(grant.partition);
      guard.unlock();
      const auto failure = call("gained", options.gained, grant);
      if (!failure) return;
      if (++failedStarts >= kMaxFailedStarts) grant.fail(*failure);
      call("lost", options.lost, grant);
      guard.lock();
      begun.erase(grant.partition);
      stepped.wait_for(guard, pause, [&grant] { return !grant.held(); });
    }
  }

  void lose(const Grant& grant) {
    std::unique_lock guard(mutex);
    const bool wasBegun = begun.erase(grant.partition) != 0;
    guard.unlock();
    if (wasBegun) call("lost", options.lost, grant);
    kept.stopped(grant.partition);
  }

  std::optional<std::string> call(const std::string& name, const std::function<void(const Grant&)>& callback,
                                  const Grant& grant) {
    auto failure = failureOf(callback, grant);
    if (failure)
      report({"callback_failed", name + " of " + inQuotes(grant.partition) + " has thrown: " + *failure});
    return failure;
  }

  // Errors use the empty key, which is the name of no partition.
  void report(const ClientError& problem) {
    const bool posted = callbacks.post("", [this, problem] {
      if (!options.onError || failureOf(options.onError, problem)) print(problem);
    });
    if (!posted) print(problem);
  }

  void print(const ClientError& problem) const {
    std::cerr << "clusterkit: worker " + inQuotes(kept.id()) + " of group " + inQuotes(group) + ": " +
                     oneLine(problem.what()) + " (" + problem.code() + ")\n";
  }

  const OwningProcess process;
  const std::string group;
  const WorkerOptions options;
  KeptWorker kept;
  std::mutex mutex;  // guards begun
  std::condition_variable stepped;
  std::set<std::string> begun;  // For these partitions, `gained` was called and `lost` not yet.
  CallbackThreads callbacks;
  std::mutex leaving;  // guards dispatcher
  std::thread dispatcher;
};

// Callbacks have the signal mask of the caller, because the programs that they start inherit it.
Worker::Worker(std::vector<std::string> addresses, std::string group, WorkerOptions options,
               ClientOptions client)
    : parts_(std::make_unique<Parts>(addresses, std::move(group), std::move(options), client)) {
  parts_->dispatcher = std::thread([parts = parts_.get()] { parts->dispatch(); });
}

Worker::~Worker() {
  leave();
  // The threads exist only in the parent.
  if (!parts_->process.isThis()) std::ignore = parts_.release();
}

void Worker::leave() {
  if (!parts_->process.isThis()) return;
  parts_->kept.leave();
  if (parts_->callbacks.isCurrent()) return;
  const std::lock_guard guard(parts_->leaving);
  if (parts_->dispatcher.joinable()) parts_->dispatcher.join();
  parts_->callbacks.awaitIdle();
}

const std::string& Worker::id() const { return parts_->kept.id(); }

std::vector<Grant> Worker::grants() const {
  refuseIf(!parts_->process.isThis(), "this Worker");
  return parts_->kept.grants();
}

void Worker::setLoad(const std::string& partition, double load) {
  refuseIf(!parts_->process.isThis(), "this Worker");
  if (!(load >= 0 && load <= kHighestWorkerLoad))
    throw ClientError("invalid", "the load of " + inQuotes(partition) +
                                     " must be a number from 0 to 1e18, it is " + std::to_string(load));
  parts_->kept.setLoad(partition, load);
}

}  // namespace clusterkit
