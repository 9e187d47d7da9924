// Pure functions that describe the health of the cluster and of this node, as this node sees it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/json_text.hpp"
#include "facade/local_node.hpp"
#include "facade/state_reader.hpp"

namespace clusterkit::facade {

// Returns the name of a role as users of the original library know it: "Leader", "Follower", "Candidate",
// "Shutdown" or "not_initialized". A learner is "Learner".
std::string_view raftStateName(ConsensusRole role);
// Returns the number of partitions whose primary is up.
std::uint32_t livePrimariesOf(const ClusterState& state);

// Describes what the requests of this node wait for, with node names. Returns an empty string if requests
// complete.
std::string stallText(const ClusterState& state, const Membership& membership, const NodeView& node);
// Writes the JSON field "serving". Writes nothing unless requests are stalled or the disk is slow.
void writeServing(JsonText& json, const ClusterState& state, const Membership& membership,
                  const NodeView& node);

// Returns why this node cannot serve requests, or nullopt if it is ready. `livePrimaries` must be
// livePrimariesOf(state).
std::optional<std::string> whyNotReady(const ClusterState& state, std::uint32_t livePrimaries,
                                       const Membership& membership, const NodeView& node);
// Returns one line for each problem of the cluster or of this node. The list is empty if both are healthy.
std::vector<std::string> healthReasons(const ClusterState& state, const Membership& membership,
                                       const NodeView& node);

// Returns the health in the replicated state, or a worse one if this node knows of more problems. For
// example, without a leader nobody probes the nodes, so the state shows only what the last leader knew.
HealthStatus healthSeenBy(const ClusterState& state, const Membership& membership, const NodeView& node);

// Returns how many disks hold a write when it is acknowledged, or nullopt if an outside engine does not
// report that.
std::optional<std::size_t> disksPerWriteNow(const ClusterState& state, const Membership& membership,
                                            const NodeView& node);

// NoPartitions explains why a node that is up receives no partitions. `until` is set if the reason ends at a
// known time.
struct NoPartitions {
  std::string reason;
  std::optional<WallTime> until;
};
// Returns nullopt if the node receives its share, or if its status already explains why it does not.
std::optional<NoPartitions> whyNoPartitions(const ClusterState& state, const NodeRecord& node,
                                            const NodeConditions& news);
// Writes the JSON field "no_partitions".
void writeNoPartitions(JsonText& json, const NoPartitions& none);

}  // namespace clusterkit::facade
