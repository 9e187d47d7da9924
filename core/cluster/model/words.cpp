// The words of the cluster: each closed set of values and how it is written in JSON, logs and metrics. An
// empty word means that the number is none of the set, which is how the codecs find out.
#include "cluster/model/command.hpp"
#include "cluster/model/event.hpp"
#include "cluster/model/health.hpp"
#include "cluster/model/node.hpp"
#include "cluster/model/outcome.hpp"
#include "cluster/model/rebalance.hpp"
#include "cluster/model/rebalance_policy.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

std::string_view toString(NodeStatus status) {
  switch (status) {
    case NodeStatus::Joining: return "joining";
    case NodeStatus::Active: return "active";
    case NodeStatus::Suspect: return "suspect";
    case NodeStatus::Down: return "down";
    case NodeStatus::Draining: return "draining";
    case NodeStatus::Left: return "left";
  }
  return {};
}

std::string_view toString(ApplicationStatus status) {
  switch (status) {
    case ApplicationStatus::Passing: return "passing";
    case ApplicationStatus::Maintenance: return "maintenance";
    case ApplicationStatus::Failed: return "failed";
    case ApplicationStatus::None: break;
  }
  return {};
}

std::string_view toString(LeaveReason reason) {
  switch (reason) {
    case LeaveReason::HealthCheckFailure: return "health_check_failure";
    case LeaveReason::GracefulShutdown: return "graceful_shutdown";
    case LeaveReason::RemovedByAdmin: return "removed_by_admin";
  }
  return {};
}

std::string_view toString(RebalanceTrigger trigger) {
  switch (trigger) {
    case RebalanceTrigger::NodeJoin: return "node_join";
    case RebalanceTrigger::NodeLeave: return "node_leave";
    case RebalanceTrigger::Manual: return "manual";
    case RebalanceTrigger::Uneven: return "uneven";
    case RebalanceTrigger::Pin: return "pin";
  }
  return {};
}

std::string_view toString(HandoffMode mode) {
  switch (mode) {
    case HandoffMode::Immediate: return "immediate";
    case HandoffMode::Acknowledged: return "acknowledged";
    case HandoffMode::Safe: return "safe";
  }
  return {};
}

std::string_view toString(NoWholeOwner choice) {
  switch (choice) {
    case NoWholeOwner::Wait: return "wait";
    case NoWholeOwner::Promote: return "promote";
  }
  return {};
}

std::string_view toString(RebalancePhase phase) {
  switch (phase) {
    case RebalancePhase::Running: return "running";
    case RebalancePhase::Paused: return "paused";
  }
  return {};
}

std::string_view toString(RebalanceOutcome outcome) {
  switch (outcome) {
    case RebalanceOutcome::Completed: return "completed";
    case RebalanceOutcome::Cancelled: return "cancelled";
  }
  return {};
}

std::string_view toString(HealthStatus status) {
  switch (status) {
    case HealthStatus::Healthy: return "healthy";
    case HealthStatus::Degraded: return "degraded";
    case HealthStatus::Critical: return "critical";
  }
  return {};
}

std::string_view toString(PartitionCondition condition) {
  switch (condition) {
    case PartitionCondition::Active: return "active";
    case PartitionCondition::UnderReplicated: return "under_replicated";
    case PartitionCondition::Offline: return "offline";
    case PartitionCondition::Unassigned: return "unassigned";
    case PartitionCondition::Moving: return "moving";
  }
  return {};
}

std::string_view toString(ChangeReason reason) {
  switch (reason) {
    case ChangeReason::InitialAssignment: return "initial_assignment";
    case ChangeReason::Rebalance: return "rebalance";
    case ChangeReason::HandoffCompleted: return "handoff_completed";
    case ChangeReason::Failover: return "failover";
    case ChangeReason::NodeRemoved: return "node_removed";
    case ChangeReason::Rejoin: return "rejoin";
    case ChangeReason::StoreStart: return "store_start";
    case ChangeReason::HandoffMode: return "handoff_mode";
    case ChangeReason::StoreFailure: return "store_failure";
    case ChangeReason::StoreReturn: return "store_return";
    case ChangeReason::Gathering: return "gathering";
  }
  return {};
}

std::string_view toString(StoredData data) {
  switch (data) {
    case StoredData::Complete: return "complete";
    case StoredData::Incomplete: return "incomplete";
  }
  return {};
}

std::string_view toString(StartVerdict verdict) {
  switch (verdict) {
    case StartVerdict::Complete: return "complete";
    case StartVerdict::NoMarker: return "no_marker";
    case StartVerdict::OtherMarker: return "other_marker";
    case StartVerdict::NoRecord: return "no_record";
  }
  return {};
}

std::string_view toString(OwnerCondition condition) {
  switch (condition) {
    case OwnerCondition::Untracked: return "untracked";
    case OwnerCondition::Works: return "works";
    case OwnerCondition::HeldBack: return "held_back";
    case OwnerCondition::NoHook: return "no_hook";
    case OwnerCondition::Away: return "away";
    case OwnerCondition::Failed: return "failed";
  }
  return {};
}

std::string_view toString(NodeJoin::Kind kind) {
  switch (kind) {
    case NodeJoin::Kind::Join: return "join";
    case NodeJoin::Kind::Bootstrap: return "bootstrap";
  }
  return {};
}

std::string_view toString(ServiceChange::Kind kind) {
  switch (kind) {
    case ServiceChange::Kind::Registered: return "registered";
    case ServiceChange::Kind::Updated: return "updated";
    case ServiceChange::Kind::Deregistered: return "deregistered";
    case ServiceChange::Kind::Passing: return "passing";
    case ServiceChange::Kind::Failing: return "failing";
    case ServiceChange::Kind::Warning: return "warning";
  }
  return {};
}

std::string_view toString(ValueChange::Kind kind) {
  switch (kind) {
    case ValueChange::Kind::Set: return "set";
    case ValueChange::Kind::Deleted: return "deleted";
  }
  return {};
}

std::string_view toString(SessionBehavior behavior) {
  switch (behavior) {
    case SessionBehavior::Release: return "release";
    case SessionBehavior::Delete: return "delete";
  }
  return {};
}

std::string_view toString(SessionEnd reason) {
  switch (reason) {
    case SessionEnd::Expired: return "expired";
    case SessionEnd::CheckFailed: return "check_failed";
    case SessionEnd::Deleted: return "deleted";
    case SessionEnd::NodeRemoved: return "node_removed";
    case SessionEnd::Restored: return "restored";
  }
  return {};
}

std::string_view toString(SessionChange::Kind kind) {
  switch (kind) {
    case SessionChange::Kind::Created: return "created";
    case SessionChange::Kind::Acquired: return "acquired";
    case SessionChange::Kind::Released: return "released";
    case SessionChange::Kind::Ended: return "ended";
  }
  return {};
}

std::string_view toString(LockSpace space) {
  switch (space) {
    case LockSpace::Values: return "values";
    case LockSpace::Consul: return "consul";
  }
  return {};
}

std::string_view toString(RemoveNode::Consent consent) {
  switch (consent) {
    case RemoveNode::Consent::KeepLastCopies: return "keep_last_copies";
    case RemoveNode::Consent::LoseLastCopies: return "lose_last_copies";
  }
  return {};
}

std::string_view toString(ControlRebalance::Action action) {
  switch (action) {
    case ControlRebalance::Action::Pause: return "pause";
    case ControlRebalance::Action::Resume: return "resume";
    case ControlRebalance::Action::Cancel: return "cancel";
  }
  return {};
}

std::string_view toString(OutcomeCode code) {
  switch (code) {
    case OutcomeCode::Applied: return "applied";
    case OutcomeCode::InvalidArgument: return "invalid_argument";
    case OutcomeCode::ValueTooLarge: return "value_too_large";
    case OutcomeCode::QuotaExceeded: return "quota_exceeded";
    case OutcomeCode::NotFound: return "not_found";
    case OutcomeCode::VersionConflict: return "version_conflict";
    case OutcomeCode::StaleMapEpoch: return "stale_map_epoch";
    case OutcomeCode::StaleNode: return "stale_node";
    case OutcomeCode::StalePlan: return "stale_plan";
    case OutcomeCode::IllegalTransition: return "illegal_transition";
    case OutcomeCode::ClusterExists: return "cluster_exists";
    case OutcomeCode::NoCluster: return "no_cluster";
    case OutcomeCode::DuplicateNode: return "duplicate_node";
    case OutcomeCode::DuplicateMember: return "duplicate_member";
    case OutcomeCode::MemberRemoved: return "member_removed";
    case OutcomeCode::LastCopy: return "last_copy";
    case OutcomeCode::LastNode: return "last_node";
    case OutcomeCode::NodeUnavailable: return "node_unavailable";
    case OutcomeCode::RebalanceRunning: return "rebalance_running";
    case OutcomeCode::RebalancePaused: return "rebalance_paused";
    case OutcomeCode::UpgradeNeeded: return "upgrade_needed";
    case OutcomeCode::TokenExists: return "token_exists";
    case OutcomeCode::NoAdministrator: return "no_administrator";
    case OutcomeCode::Locked: return "locked";
    case OutcomeCode::LockDelayed: return "lock_delayed";
    case OutcomeCode::NotLocked: return "not_locked";
    case OutcomeCode::NoSession: return "no_session";
    case OutcomeCode::CheckFails: return "check_fails";
    case OutcomeCode::NameTaken: return "name_taken";
    case OutcomeCode::NotWaiting: return "not_waiting";
    case OutcomeCode::IdempotencyConflict: return "idempotency_conflict";
    case OutcomeCode::IdempotencyExpired: return "idempotency_expired";
    case OutcomeCode::Fenced: return "fenced";
    case OutcomeCode::WorkerRuns: return "worker_runs";
    case OutcomeCode::WorkerEnded: return "worker_ended";
    case OutcomeCode::PartitionsDiffer: return "partitions_differ";
    case OutcomeCode::GroupInUse: return "group_in_use";
    case OutcomeCode::TooLarge: return "too_large";
  }
  return {};
}

std::string_view toString(AccessArea area) {
  switch (area) {
    case AccessArea::Nodes: return "nodes";
    case AccessArea::Values: return "values";
    case AccessArea::Services: return "services";
    case AccessArea::Events: return "events";
    case AccessArea::Snapshots: return "snapshots";
    case AccessArea::Admin: return "admin";
    case AccessArea::Groups: return "groups";
  }
  return {};
}

std::string_view toString(AccessRight right) {
  switch (right) {
    case AccessRight::Read: return "read";
    case AccessRight::Write: return "write";
  }
  return {};
}

std::string_view commandName(const CommandBody& body) {
  return std::visit([](const auto& command) { return command.name; }, body);
}

std::string_view toString(ConsulChange::Kind kind) {
  switch (kind) {
    case ConsulChange::Kind::Set: return "set";
    case ConsulChange::Kind::Lock: return "lock";
    case ConsulChange::Kind::Unlock: return "unlock";
    case ConsulChange::Kind::Delete: return "delete";
    case ConsulChange::Kind::DeleteTree: return "delete_tree";
    case ConsulChange::Kind::Check: return "check";
    case ConsulChange::Kind::CheckTree: return "check_tree";
  }
  return {};
}

std::string_view toString(CursorChange change) {
  switch (change) {
    case CursorChange::Progress: return "progress";
    case CursorChange::Control: return "control";
  }
  return {};
}

std::span<const std::string_view> eventTypes() {
  static constexpr std::string_view kNames[] = {"node_join",
                                                "node_rejoin",
                                                "node_leave",
                                                "rebalance_start",
                                                "partition_change",
                                                "rebalance_complete",
                                                "cluster_health_change",
                                                "partition_released",
                                                "partition_ready",
                                                "service_change",
                                                "value_change",
                                                "leader_change",
                                                "admin_action",
                                                "session_change",
                                                "group_change",
                                                "gap"};
  static_assert(std::size(kNames) == std::variant_size_v<EventKinds>);
  return kNames;
}

std::string_view eventType(const EventBody& body) { return eventTypes()[body.index()]; }

}  // namespace clusterkit
