#include "cluster/replication/clock_steps.hpp"

namespace clusterkit {

void ClockSteps::onState(const ClusterState& state) {
  lastStamp_ = state.lastStamp;
  tokens_ = state.tokens;
}

std::optional<AdjustClock> ClockSteps::next(Now now) {
  const Duration offset = now.wall.time_since_epoch() - now.steady.time_since_epoch();
  if (!offset_) steadySince_ = now.wall;
  const Duration step = offset - offset_.value_or(offset);
  const bool stepped = std::chrono::abs(step) >= kMinStep;
  if (!stepped) offset_ = offset;  // The offset follows a slow drift.
  if (!stepped && lastStamp_ - now.wall < kMinStep) {
    noticedAt_.reset();
    return std::nullopt;
  }
  if (!noticedAt_) noticedAt_ = now.steady;
  if (now.steady - *noticedAt_ < kSettleTime) return std::nullopt;

  AdjustClock command{now.wall - step, now.wall, steadySince_};
  // This leader has not seen the step. The old clocks had reached at least their last timestamp.
  if (lastStamp_ - now.wall >= kMinStep && (!stepped || lastStamp_ - command.from >= kMinStep))
    command = {lastStamp_, now.wall, lastStamp_};
  offset_ = offset;
  steadySince_ = now.wall;
  noticedAt_.reset();
  if (command.to > command.from && !hasTokenThatWasSetBack()) return std::nullopt;
  return command;
}

bool ClockSteps::hasTokenThatWasSetBack() const {
  for (const auto& entry : tokens_)
    if (entry.value.setBack > Duration{}) return true;
  return false;
}

}  // namespace clusterkit
