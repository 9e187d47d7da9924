#include "controller/expiry/leader_expiry.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace clusterkit {
namespace {

constexpr Duration kExpiryLimit = std::chrono::seconds(10);
constexpr Duration kExpiryRetry = std::chrono::milliseconds(200);

}  // namespace

void LeaderExpiry::onState(const ClusterState& state, ClusterObserver::Events events) {
  deadlines_.onState(state, events, loop_.now());
  scanLater();
  wake();
}

void LeaderExpiry::scanLater() {
  if (!deadlines_.isScanning() || std::exchange(scanPosted_, true)) return;
  loop_.post([this, alive = lifetime_.watch()] {
    if (alive.expired()) return;
    scanPosted_ = false;
    deadlines_.scanMore(coordinator_.current());
    scanLater();
    wake();
  });
}

void LeaderExpiry::takeOffice() {
  leads_ = true;
  wake();
}

void LeaderExpiry::leaveOffice() {
  leads_ = false;
  if (waking_) loop_.cancel(std::exchange(waking_, {}));
}

void LeaderExpiry::wake() {
  const MonotonicTime next = std::max(deadlines_.next(), pausesUntil_);
  if (!leads_ || proposing_ || next == MonotonicTime::max() || (waking_ && wakesAt_ <= next)) return;
  if (waking_) loop_.cancel(waking_);
  wakesAt_ = next;
  waking_ = loop_.timerAt(next, [this] {
    waking_ = {};
    expire();
  });
}

void LeaderExpiry::expire() {
  const ExpireValues due = deadlines_.takeDue(coordinator_.current(), loop_.now());
  if (due.values.empty()) return wake();
  proposing_ = true;
  coordinator_.propose(
      due, {}, loop_.now() + kExpiryLimit,
      [this, alive = lifetime_.watch(), due](const WriteResult& result) {
        if (alive.expired()) return;
        proposing_ = false;
        if (result.fate != WriteResult::Fate::Applied) pausesUntil_ = loop_.now() + kExpiryRetry;
        deadlines_.putBack(coordinator_.current(), due, loop_.now());
        wake();
      },
      Route::HereOnly);
}

}  // namespace clusterkit
