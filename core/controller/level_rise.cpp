#include "controller/level_rise.hpp"

#include "cluster/codec/upgrade.hpp"

namespace clusterkit {

std::optional<RaiseLevel> LevelRise::next(const ClusterState& state, bool settled, MonotonicTime now) {
  const FeatureLevel common = commonLevel(state);
  if (common <= state.level || !settled) {
    since_.reset();
    return std::nullopt;
  }
  if (!since_ || common != common_) since_ = now;
  common_ = common;
  return now >= nextWake() ? std::optional(RaiseLevel{common}) : std::nullopt;
}

}  // namespace clusterkit
