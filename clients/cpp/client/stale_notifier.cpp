#include "clients/cpp/client/stale_notifier.hpp"

#include <algorithm>
#include <atomic>
#include <memory>
#include <utility>

#include "clients/cpp/client/thread_without_signals.hpp"

namespace clusterkit {

std::string maxAgeProblem(Duration maxAge, bool hasCallback) {
  if (maxAge == Duration()) return hasCallback ? "onStale needs maxAge; 2s is recommended" : "";
  if (maxAge >= std::chrono::seconds(1) && maxAge <= std::chrono::hours(24)) return "";
  return "maxAge is " + std::to_string(maxAge / std::chrono::milliseconds(1)) +
         "ms: expected 1s to 24h, or 0 for no limit";
}

std::function<void(bool)> changesOnly(std::function<void(bool)> onStale) {
  return
      [callback = std::move(onStale), lastReported = std::make_shared<std::atomic<bool>>(false)](bool stale) {
        if (lastReported->exchange(stale) != stale && callback) callback(stale);
      };
}

StaleNotifier::StaleNotifier(std::function<Duration()> timeLeft, std::function<void(bool)> report)
    : timeLeft_(std::move(timeLeft)), report_(std::move(report)) {}

void StaleNotifier::start() {
  const std::lock_guard lock(mutex_);
  if (!stopped_ && !thread_.joinable()) thread_ = threadWithoutSignals([this] { run(); });
}

void StaleNotifier::stop() {
  std::thread ending;
  {
    const std::lock_guard lock(mutex_);
    stopped_ = true;
    if (thread_.get_id() != std::this_thread::get_id()) ending.swap(thread_);
  }
  woken_.notify_all();
  if (ending.joinable()) ending.join();
}

// The sleeps are short, because their clock stops while the machine is suspended.
void StaleNotifier::run() {
  constexpr Duration kInterval = std::chrono::milliseconds(100);
  for (;;) {
    const Duration left = timeLeft_();
    const bool stale = left <= Duration();
    report_(stale);
    std::unique_lock lock(mutex_);
    if (woken_.wait_for(lock, stale ? kInterval : std::min(left, kInterval), [this] { return stopped_; }))
      return;
  }
}

}  // namespace clusterkit
