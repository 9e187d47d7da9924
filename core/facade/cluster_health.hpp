// The health of the cluster and of this node, as this node sees it. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "base/json_text.hpp"
#include "facade/local_node.hpp"
#include "facade/state_reader.hpp"

namespace clusterkit::facade {

// As the original library's users know the states: "Leader", "Follower", "Candidate", "Shutdown",
// "not_initialized"; and "Learner".
std::string_view raftStateName(ConsensusRole role);
// Partitions whose primary is alive.
std::uint32_t livePrimariesOf(const ClusterState& state);

// What the requests of this node wait for, with the names of the nodes. It is empty if they complete.
std::string stallText(const ClusterState& state, const Membership& membership, const NodeView& node);
// Writes the field "serving".
void writeServing(JsonText& json, const ClusterState& state, const Membership& membership,
                  const NodeView& node);

// Why this node cannot serve yet; nothing: it is ready. `livePrimaries`: of `state`.
std::optional<std::string> whyNotReady(const ClusterState& state, std::uint32_t livePrimaries,
                                       const Membership& membership, const NodeView& node);
// What is not as it should be, a line each; empty: all is well.
std::vector<std::string> healthReasons(const ClusterState& state, const Membership& membership,
                                       const NodeView& node);

// What the replicated state says, or worse: without a leader nobody probes the nodes, and the state is what the last one
// knew.
HealthStatus healthSeenBy(const ClusterState& state, const Membership& membership, const NodeView& node);

// On how many disks a write is when it is answered. Nothing: an outside engine does not tell.
std::optional<std::size_t> disksPerWriteNow(const ClusterState& state, const Membership& membership,
                                            const NodeView& node);

// Why a node that lives gets no partitions; none: it gets its share, or its status says why.
struct NoPartitions {
  std::string reason;
  std::optional<WallTime> until;
};
std::optional<NoPartitions> whyNoPartitions(const ClusterState& state, const NodeRecord& node,
                                            const NodeConditions& news);
void writeNoPartitions(JsonText& json, const NoPartitions& none);  // "no_partitions"

}  // namespace clusterkit::facade
