#include "clients/cpp/embedded/store_waits.hpp"

#include <algorithm>
#include <future>
#include <thread>

namespace clusterkit {
namespace {

using namespace std::chrono_literals;

constexpr Duration kInSyncPoll = 50ms, kHandoverPoll = 10ms;
// After this long, failure detection would have had the same effect as the report of a stop.
constexpr Duration kStopReportTimeout = kStoreTimeoutTicks * kStoreTick;

Duration elapsedSince(MonotonicTime begun) { return std::chrono::steady_clock::now() - begun; }

// Calls `ask` with a function that takes the result. Returns `otherwise` if there is none within `limit`,
// which counts as at least a second, so that a caller without time still gets the present state.
template <class T, class Ask>
T resultWithin(Duration limit, T otherwise, Ask ask) {
  const auto promise = std::make_shared<std::promise<T>>();
  auto result = promise->get_future();
  ask([promise](T value) { promise->set_value(value); });
  const bool isReady = result.wait_for(std::clamp<Duration>(limit, 1s, 1h)) == std::future_status::ready;
  return isReady ? result.get() : otherwise;
}

}  // namespace

bool awaitStoreInSync(EventLoop& loop, const StoreRules& rules, NodeLink& node, Duration limit) {
  const auto askRules = [&](auto done) { loop.post([&rules, done] { done(rules.isInSync()); }); };
  const auto askNode = [&](auto done) {
    node.confirmInSync([done](bool agrees, const std::string&) { done(agrees); });
  };
  for (const MonotonicTime begun = std::chrono::steady_clock::now();;) {
    if (resultWithin(limit - elapsedSince(begun), false, askRules) &&
        resultWithin(limit - elapsedSince(begun), false, askNode))
      return true;
    if (elapsedSince(begun) >= limit) return false;
    std::this_thread::sleep_for(kInSyncPoll);
  }
}

bool handStoreOver(EventLoop& loop, StoreRules& rules, StoreExit exit, Duration limit) {
  loop.post([&rules, exit] { rules.stop(exit); });
  const auto askRules = [&](auto done) { loop.post([&rules, done] { done(rules.stopProgress()); }); };
  for (const MonotonicTime begun = std::chrono::steady_clock::now();;) {
    const StopProgress progress = resultWithin(limit - elapsedSince(begun), StopProgress::Waiting, askRules);
    if (progress == StopProgress::Done) return true;
    const Duration allowed =
        progress == StopProgress::Unreported ? std::min(limit, kStopReportTimeout) : limit;
    if (progress == StopProgress::Needed || elapsedSince(begun) >= allowed) return false;
    std::this_thread::sleep_for(kHandoverPoll);
  }
}

}  // namespace clusterkit
