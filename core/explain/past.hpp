// Finds when and why something happened, from the retained events and the history of owners. The functions
// are pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "cluster/model/state.hpp"

namespace clusterkit::explain {

// The timeOf functions return nothing if the event is no longer retained.
std::optional<WallTime> timeOfEntry(const ClusterState& state, LogIndex index);
// `action` is the name of an operator's command.
std::optional<WallTime> timeOfLastAction(const ClusterState& state, std::string_view action,
                                         std::string_view subject);
std::optional<WallTime> timeOfLastGrantChange(const ClusterState& state, const GroupPartition& partition);
std::optional<WallTime> timeOfLeaving(const ClusterState& state, const WorkerRecord& worker);

// Returns a phrase such as "the rebalance after node-4 joined".
std::string rebalanceInWords(RebalanceTrigger trigger, const NodeId& node);
// Returns a phrase such as "in the rebalance after node-4 joined". `before` is the previous change, or null
// for the oldest one.
std::string causeInWords(const PastOwners& change, const PastOwners* before);

}  // namespace clusterkit::explain
