// The values of a RebalancePolicy as people write them: in [rebalance] of the configuration, in the HTTP API and
// on the command line. Pure.
#pragma once

#include <clusterkit/plugin.h>

#include <bitset>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "cluster/model/rebalance_policy.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

inline constexpr std::size_t kPolicyOptions = 8;
inline constexpr std::uint32_t kFollowOption = 7;  // where a command names it
// Name, range, default and help of each. Apply checks by these ranges, so
// another range needs a new feature level.
std::span<const ck_option, kPolicyOptions> policyOptions();

using PolicyKeys = std::bitset<kPolicyOptions>;

// As in a configuration file: "200ms", "8", "safe".
std::string policyText(const RebalancePolicy& policy, std::size_t option);
// Throws std::invalid_argument: "is out of range; allowed: a duration ...".
void setPolicyText(RebalancePolicy& policy, std::size_t option, const std::string& text);
// The present values, and those of `change` that the command names.
RebalancePolicy changedPolicy(const RebalancePolicy& present, const SetRebalancePolicy& change);
// Why the state has no policy: older members, or a rebalance that has to end first. None: it has one.
std::optional<Outcome> whyNoPolicy(const ClusterState& state);
// Empty, or which value is not allowed. States keep this text with the outcomes of repeated requests, so it is the
// same in all versions.
std::string checkPolicy(const RebalancePolicy& policy);

}  // namespace clusterkit
