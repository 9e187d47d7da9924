// When and why something happened, from the events that are still kept and from the history of owners.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "cluster/model/state.hpp"

namespace clusterkit::explain {

// Each is none when the event is forgotten.
std::optional<WallTime> timeOfEntry(const ClusterState& state, LogIndex index);
// `action`: the name of an operator's command.
std::optional<WallTime> timeOfLastAction(const ClusterState& state, std::string_view action,
                                         std::string_view subject);
std::optional<WallTime> timeOfLastGrantChange(const ClusterState& state, const GroupPartition& partition);
std::optional<WallTime> timeOfLeaving(const ClusterState& state, const WorkerRecord& worker);

// "the rebalance after node-4 joined"
std::string rebalanceInWords(RebalanceTrigger trigger, const NodeId& node);
// Continues a sentence: "in the rebalance after node-4 joined". `before`: null for the oldest change.
std::string causeInWords(const PastOwners& change, const PastOwners* before);

}  // namespace clusterkit::explain
