#include "cluster/settings/policy_options.hpp"

#include "cluster/model/state.hpp"
#include "cluster/settings/option_members.hpp"

namespace clusterkit {
namespace {

constexpr auto kPolicyMembers = optionMembersOf(kPolicySettingRows);

}  // namespace

std::span<const ck_option, kPolicyOptions> policyOptions() { return kPolicySettingRows.options; }

std::string policyText(const RebalancePolicy& policy, std::size_t option) {
  return kPolicyMembers.text(policy, option);
}

void setPolicyText(RebalancePolicy& policy, std::size_t option, const std::string& text) {
  kPolicyMembers.setText(policy, option, text);
}

RebalancePolicy changedPolicy(const RebalancePolicy& present, const SetRebalancePolicy& change) {
  return change.only.empty() ? change.policy : kPolicyMembers.changed(present, change.policy, change.only);
}

RebalancePolicy limitedToLevel(RebalancePolicy policy, FeatureLevel level) {
  kPolicySettingRows.limitToLevel(policy, level);
  return policy;
}

std::optional<Outcome> whyNoPolicy(const ClusterState& state) {
  if (state.rebalancePolicy) return std::nullopt;
  return Outcome{
      OutcomeCode::RebalanceRunning,
      {},
      0,
      "the cluster has no settings of rebalancing yet: the leader sets them when no rebalance is under "
      "way"};
}

std::string checkPolicy(const RebalancePolicy& policy) {
  for (std::size_t i = 0; i < kPolicyOptions; ++i)
    if (!kPolicyMembers.allows(policy, i)) return std::string(policyOptions()[i].name) + " is out of range";
  return {};
}

}  // namespace clusterkit
