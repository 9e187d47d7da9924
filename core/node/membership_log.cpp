#include "node/membership_log.hpp"

#include <utility>

namespace clusterkit {

MembershipLog::MembershipLog(Coordinator& coordinator, const StatusTracker& status, Log& log)
    : status_(status), log_(log) {
  coordinator.addObserver(*this);
}

void MembershipLog::tellOfStores(const PersistentMap<StoreRecord>& before, const ClusterState& state) {
  for (const auto& entry : state.stores) {
    const StoreRecord* old = before.find(entry.key);
    const std::string problem = problemOf(state, entry.value), was = old ? problemOf(state, *old) : "";
    if (!problem.empty() && problem != was)
      log_.warn("application_store_failed", {{"node", entry.key}, {"problem", problem}});
    else if (!was.empty() && entry.value.state == StoreState::Running)
      log_.info("application_store_is_back", {{"node", entry.key}});
  }
}

void MembershipLog::onState(const ClusterState& state, Events events) {
  const bool rises = std::exchange(level_, state.level) < state.level;
  present_ = present_ || status_.caughtUp();
  const PersistentMap<StoreRecord> storesBefore = std::exchange(stores_, state.stores);
  if (!present_) return;
  if (storesBefore.hash() != state.stores.hash()) tellOfStores(storesBefore, state);
  if (rises)
    log_.info("feature_level", {{"feature_level", state.level}, {"effect", "older versions are refused"}});
  for (const auto& event : events) {
    if (const auto* join = std::get_if<NodeJoin>(&event->body)) {
      log_.info("node_joined", {{"node", join->node->spec.id}, {"nodes", join->clusterSize}});
    } else if (const auto* back = std::get_if<NodeRejoin>(&event->body)) {
      log_.info("node_is_back", {{"node", back->node->spec.id}, {"after_ms", back->offlineDuration.count()}});
    } else if (const auto* leave = std::get_if<NodeLeave>(&event->body)) {
      const LogField node{"node", leave->node->spec.id}, reason{"reason", toString(leave->reason)};
      if (leave->reason == LeaveReason::HealthCheckFailure)
        log_.warn("node_is_down", {node, reason});
      else
        log_.info("node_left", {node, reason});
    } else if (const auto* begun = std::get_if<RebalanceStart>(&event->body)) {
      log_.info("rebalance_started", {{"trigger", toString(begun->trigger)},
                                      {"node", begun->triggerNode},
                                      {"partitions", begun->partitionsToMove}});
    } else if (const auto* ended = std::get_if<RebalanceComplete>(&event->body)) {
      log_.info("rebalance_ended", {{"outcome", toString(ended->outcome)},
                                    {"partitions", ended->start.partitionsToMove},
                                    {"after_ms", ended->duration.count()}});
    } else if (const auto* health = std::get_if<ClusterHealthChange>(&event->body)) {
      log_.info("cluster_health", {{"status", toString(health->status)},
                                   {"healthy_nodes", health->healthyNodes},
                                   {"nodes", health->totalNodes}});
    }
  }
}

}  // namespace clusterkit
