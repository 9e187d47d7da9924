// The rules for moving cluster-wide instances between nodes. Apply moves an instance off a node that goes
// away. Other nodes may be unable to check it, so the node takes it back when it is ready again. The
// functions are pure.
#pragma once

#include "cluster/model/state.hpp"

namespace clusterkit {

// From this feature level on, an instance remembers its former nodes, and a move is a single event.
inline constexpr FeatureLevel kServiceReturnsLevel = 6;
// From this level on, a deregistration finds an instance that has moved meanwhile.
inline constexpr FeatureLevel kMovedDeregistrationLevel = 8;
// From this level on, the TTL checks of an instance keep their status when its node fails.
inline constexpr FeatureLevel kMovedStatusLevel = 8;

// Returns whether the instance may leave `node`, which has it now.
bool isMovable(const ClusterState& state, const NodeRecord& node, const ServiceRecord& service);
// Returns whether the check was registered from another machine than that of `node` (check_origin.hpp).
bool isRemoteOn(const ClusterState& state, const NodeId& node, const CheckSpec& check);
// Returns whether `node` already uses the ID of the instance, or of one of its checks.
bool hasTakenIds(const ClusterState& state, const NodeId& node, const ServiceRecord& service);

// Adds the instance's node to its former nodes, if the feature level allows that. It forgets removed nodes,
// and keeps the list short.
void rememberNode(const ClusterState& state, ServiceRecord& service);
// Sets the instance's node. If that is a former node, it and all later ones are forgotten.
void assignToNode(ServiceRecord& service, const NodeId& node);

// Returns when the check first moved with its present status, or nothing if it has had a result since.
std::optional<WallTime> movedSince(const ServiceRecord& service, std::string_view check);
// Records that the instance's checks move at `now`, unless they still await a result after an earlier move.
void noteMovedChecks(ServiceRecord& service, WallTime now);
// Forgets the moves of checks that are gone, are critical, or never expire.
void pruneMovedChecks(ServiceRecord& service);

// Returns whether one of the instance's former nodes is still a member.
bool awaitsFormerNode(const ClusterState& state, const ServiceRecord& service);

// A node that was stopped or drained on purpose is expected back for this long.
inline constexpr Duration kPlannedAbsenceTimeout = std::chrono::minutes(5);
// Returns whether one of the instance's former nodes is up again, or is expected back. A node that has failed
// is not expected back, because the instance may have failed with it.
bool expectsFormerNode(const ClusterState& state, const ServiceRecord& service, WallTime now);

}  // namespace clusterkit
