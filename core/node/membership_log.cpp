#include "node/membership_log.hpp"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "cluster/codec/upgrade.hpp"

namespace clusterkit {
namespace {

bool isBootstrap(const std::shared_ptr<const ClusterEvent>& event) {
  const auto* join = std::get_if<NodeJoin>(&event->body);
  return join != nullptr && join->kind == NodeJoin::Kind::Bootstrap;
}

void logRollbacks(Log& log, const ClusterState& state, ClusterObserver::Events events) {
  constexpr std::size_t kMaxNamed = 100;
  std::set<PartitionId> partitions;
  for (const auto& event : events) {
    const auto* change = std::get_if<PartitionChange>(&event->body);
    if (change == nullptr) continue;
    const OwnerHistory* history = state.ownerHistory.find(BigEndianKey(change->partition));
    if (history != nullptr && history->rollbackIndex == event->index) partitions.insert(change->partition);
  }
  if (partitions.empty()) return;
  std::vector<std::string> names;
  for (const PartitionId partition : partitions)
    if (names.size() < kMaxNamed) names.push_back(std::to_string(partition.value));
  log.error("partitions_rolled_back",
            {{"count", partitions.size()},
             {"partitions", joined(names)},
             {"effect", "acknowledged writes that only the last in-sync owner had may be lost"}});
}

}  // namespace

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
  if (isMigrating(state) && !std::exchange(hasLoggedMigration_, true))
    log_.warn("migrating", {{"what", migrationText(state)}});
  if (storesBefore.hash() != state.stores.hash()) tellOfStores(storesBefore, state);
  if (isSafe(state)) logRollbacks(log_, state, events);
  if (rises && std::ranges::none_of(events, isBootstrap))
    log_.info("feature_level", {{"feature_level", state.level}, {"effect", "older versions are refused"}});
  for (const auto& event : events) {
    if (const auto* join = std::get_if<NodeJoin>(&event->body)) {
      log_.info(
          "node_joined",
          {{"node", join->node->spec.id}, {"nodes", join->clusterSize}, {"member", join->node->spec.member}});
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

void PeerNamingLog::write(LogLevel level, std::string_view event, Fields fields) {
  const bool isAboutPeer = event.starts_with("peer_") && !fields.empty() && fields.front().key == "member";
  const auto* member = isAboutPeer ? std::get_if<LogField::Id>(&fields.front().value) : nullptr;
  if (member == nullptr) return log_.write(level, event, fields);
  const auto state = coordinator_.state();
  std::vector<LogField> named(fields.begin(), fields.end());
  if (const NodeRecord* node = state->findNode(MemberId(member->value)))
    named.emplace_back("node", node->spec.id);
  log_.write(level, event, named);
}

}  // namespace clusterkit
