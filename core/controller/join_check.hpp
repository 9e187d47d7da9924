// May this node become a member? Pure: what the leader can tell without asking anybody.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "base/call_outcome.hpp"
#include "base/cluster_types.hpp"
#include "cluster/model/state.hpp"
#include "cluster/replication/join_claims.hpp"

namespace clusterkit {

// The version of the messages between nodes; a joining node must speak the same.
inline constexpr std::uint32_t kProtocol = 1;

// Stale: the member was removed for good. Conflict: everything else. The text is one line with both differing
// values.
std::optional<Failure> joinRefusal(const ClusterState& state, const NodeSpec& node, const JoinClaims& claims);

// Why `told` cannot be the member whose id it has: its certificate has another name than that member's had.
std::optional<std::string> certificateRefusal(std::span<const Member> members, const Peer& told);

// Why a node without a log cannot join as `member`: that one has a vote, and the node has forgotten its promises.
std::optional<std::string> forgetfulVoterRefusal(std::span<const Member> members, MemberId member,
                                                 const JoinClaims& claims);

// `node` comes from another address, with a data folder that last ran under `previousBoot`: before `known` did. Another
// copy of it has promised what this one does not know.
bool isOlderCopy(const NodeSpec& known, const NodeSpec& node, std::optional<std::uint64_t> previousBoot);

}  // namespace clusterkit
