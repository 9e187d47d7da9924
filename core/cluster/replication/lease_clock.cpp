#include "cluster/replication/lease_clock.hpp"

#include <algorithm>

namespace clusterkit {
namespace {

// A client whose node fails its requests tries again well within this time.
constexpr Duration kLeaseInUseFor = std::chrono::seconds(5);
// A lease that is interrupted for less than this is no reason to move primaries.
constexpr Duration kToleratedLapse = std::chrono::milliseconds(500);

}  // namespace

void LeaseClock::confirm(MonotonicTime began, const ClusterState& state) {
  topologyIndex_ = state.topologyIndex;
  confirmedAt_ = std::max(confirmedAt_.load(), began);
  if (renewsLease(state, self_)) renewedAt_ = std::max(renewedAt_.load(), began);
}

// Busy threads write only once a second, so they do not contend for the cache line.
void LeaseClock::noteUse(MonotonicTime now) {
  if (now - std::chrono::seconds(1) > usedAt_.load()) usedAt_ = now;
}

bool LeaseClock::isHeld(MonotonicTime now) {
  noteUse(now);
  return now < renewedAt_.load() + duration();
}

MonotonicTime LeaseClock::endFor(LogIndex shown, MonotonicTime now) {
  noteUse(now);
  const MonotonicTime confirmedAt = confirmedAt_;
  return shown < topologyIndex_.load() ? kNever : confirmedAt + duration();
}

bool LeaseClock::isLagging(MonotonicTime now) const {
  return now < usedAt_.load() + kLeaseInUseFor && now > confirmedAt_.load() + duration() + kToleratedLapse;
}

}  // namespace clusterkit
