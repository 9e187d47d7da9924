// The text form of a RebalancePolicy, as used in the section [rebalance] of the configuration, the HTTP API
// and the CLI. All functions are pure.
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

inline constexpr std::size_t kPolicyOptions = kPolicySettingRows.options.size();
// Returns the name, range, default and help of each option. Apply validates with these ranges, so changing
// one needs a new feature level.
std::span<const ck_option, kPolicyOptions> policyOptions();

using PolicyKeys = std::bitset<kPolicyOptions>;

// Formats an option as in a configuration file, such as "200ms", "8" or "safe".
std::string policyText(const RebalancePolicy& policy, std::size_t option);
// Parses `text` into an option. Throws std::invalid_argument, such as "is out of range; allowed: a duration
// ...".
void setPolicyText(RebalancePolicy& policy, std::size_t option, const std::string& text);
// Returns `present` with the values that `change` names.
RebalancePolicy changedPolicy(const RebalancePolicy& present, const SetRebalancePolicy& change);
// Returns `policy` with the options turned off that feature level `level` does not have.
RebalancePolicy limitedToLevel(RebalancePolicy policy, FeatureLevel level);
// Returns why the state has no policy, or nullopt if it has one. The reason is a feature level that is too
// low, or a rebalance that must end first.
std::optional<Outcome> whyNoPolicy(const ClusterState& state);
// Returns which value is not allowed, or an empty string.
// Below feature level 6, the state hash covers this text.
std::string checkPolicy(const RebalancePolicy& policy);

}  // namespace clusterkit
