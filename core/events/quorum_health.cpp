#include "events/quorum_health.hpp"

#include "cluster/codec/event_json.hpp"
#include "cluster/model/state.hpp"
#include "events/sink_rules.hpp"

namespace clusterkit {

std::optional<OutgoingEvent> QuorumHealth::after(const OutgoingEvent& delivered, WallTime now) {
  if (delivered.local)
    lost_ = delivered.local->type == kQuorumLost;
  else
    joined_ = true;
  if (!joined_ || lost_ == lossReported_) return std::nullopt;
  lossReported_ = lost_;
  const ClusterState& state = state_();
  ClusterHealthChange health{state.health};
  if (lost_) health.status = HealthStatus::Critical;
  const auto event = std::make_shared<const ClusterEvent>(
      ClusterEvent{{EventSeq(), state.appliedIndex, state.mapEpoch(), now}, {}, std::move(health)});
  return OutgoingEvent{event, std::make_shared<const std::string>(eventJson(*event)), 1, delivered.deadline};
}

bool QuorumHealth::isOutdated(const OutgoingEvent& event) const {
  const auto* health = event.event ? std::get_if<ClusterHealthChange>(&event.event->body) : nullptr;
  return lost_ && health != nullptr && health->status != HealthStatus::Critical;
}

}  // namespace clusterkit
