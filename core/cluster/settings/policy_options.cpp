#include "cluster/settings/policy_options.hpp"

#include <clusterkit/plugin.hpp>

#include "cluster/codec/upgrade.hpp"
#include "cluster/settings/option_members.hpp"

namespace clusterkit {
namespace {

constexpr std::int64_t kSecond = 1'000'000'000;
constexpr std::int64_t kHour = 3600 * kSecond;

constexpr ck_option kOptions[kPolicyOptions] = {
    option("delay", CK_TYPE_DURATION, "200ms",
           "Joins and leaves within this time are batched into one rebalance", 0, kHour),
    option("grace", CK_TYPE_DURATION, "10s", "How long a node may be down before its copies are reassigned",
           0, 24 * kHour),
    option("max_moves", CK_TYPE_INT, "8", "Maximum concurrent moves per node", 1, 10'000),
    choiceOption(
        "handoff", "immediate|acknowledged|safe", "immediate",
        "Whether a new owner takes over immediately, or once it has reported that it holds the data"),
    option("handoff_timeout", CK_TYPE_DURATION, "5m", "Maximum wait for a new owner's report", kSecond,
           168 * kHour),
    choiceOption("no_whole_owner", "wait|promote", "wait",
                 "With handoff = safe, what happens to a partition when no in-sync owner is up: wait for "
                 "one, or promote another owner and lose writes"),
    option("follow", CK_TYPE_STRING, "",
           "Name of a service that runs next to each node. A node where its check fails loses its primaries, "
           "and after 'grace' its copies; empty: only node health applies"),
    option("even_after", CK_TYPE_DURATION, "1m",
           "How long a node must be up and in sync before it gets its share of primaries back; 0: never", 0,
           24 * kHour),
    option("strict_zones", CK_TYPE_BOOL, "true",
           "Keep the copies of each partition in at least two zones, even if that gives some nodes more than "
           "their share"),
    option("mass_failure_grace", CK_TYPE_DURATION, "30m",
           "How long copying waits when at least 2 nodes and 30 % of the nodes are down; 0: only 'grace' "
           "applies",
           0, 168 * kHour),
    option("remove_after", CK_TYPE_DURATION, "72h",
           "How long a node without copies or a vote may be gone before it is removed; 0: never", 0,
           8760 * kHour)};

constexpr OptionMembers<&RebalancePolicy::delay, &RebalancePolicy::grace, &RebalancePolicy::maxMoves,
                        &RebalancePolicy::handoff, &RebalancePolicy::handoffTimeout,
                        &RebalancePolicy::noWholeOwner, &RebalancePolicy::follow, &RebalancePolicy::evenAfter,
                        &RebalancePolicy::strictZones, &RebalancePolicy::massFailureGrace,
                        &RebalancePolicy::removeAfter>
    kPolicyMembers{kOptions};

}  // namespace

std::span<const ck_option, kPolicyOptions> policyOptions() { return kOptions; }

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
  if (level < 2) policy.evenAfter = {};
  if (level < 3) {
    policy.strictZones = false;
    policy.massFailureGrace = {};
  }
  if (level < 4) policy.removeAfter = {};
  return policy;
}

std::optional<Outcome> whyNoPolicy(const ClusterState& state) {
  if (state.rebalancePolicy) return std::nullopt;
  if (auto refusal = notYet(state, SetRebalancePolicy())) return refusal;
  return Outcome{
      OutcomeCode::RebalanceRunning,
      {},
      0,
      "the cluster has no settings of rebalancing yet: the leader sets them when no rebalance is under "
      "way"};
}

std::string checkPolicy(const RebalancePolicy& policy) {
  for (std::size_t i = 0; i < kPolicyOptions; ++i)
    if (!kPolicyMembers.allows(policy, i)) return std::string(kOptions[i].name) + " is out of range";
  return {};
}

}  // namespace clusterkit
