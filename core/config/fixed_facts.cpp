#include "config/fixed_facts.hpp"

#include <utility>

#include "cluster/settings/cluster_options.hpp"
#include "cluster/settings/policy_options.hpp"

namespace clusterkit {
namespace {

void compare(std::vector<FixedFact>& out, std::string key, std::string ours, std::string theirs,
             const std::string& reason) {
  if (ours != theirs) out.push_back({std::move(key), std::move(ours), std::move(theirs), reason});
}

std::string remedyFor(const std::string& command, const std::string& name, const std::string& value) {
  return "it is a cluster setting; run clusterkit " + command + " " + name + "=" + value;
}

}  // namespace

std::vector<FixedFact> differingFacts(const ClusterFacts& configured, const ClusterFacts& cluster) {
  constexpr const char* kFixed = "it was fixed when the cluster was created";
  std::vector<FixedFact> out;
  compare(out, "cluster.name", configured.name, cluster.name, kFixed);
  compare(out, "cluster.partition_count", std::to_string(configured.partitionCount),
          std::to_string(cluster.partitionCount), kFixed);
  compare(out, "rebalance.strategy", configured.strategy, cluster.strategy, kFixed);
  for (std::size_t i = 0; i < kClusterOptions; ++i) {
    const std::string name = clusterOptions()[i].name;
    const bool hasSection = name.find('.') != std::string::npos;  // "events.retain"
    compare(out, hasSection ? name : "cluster." + name, clusterOptionText(configured, i),
            clusterOptionText(cluster, i), remedyFor("settings", name, clusterOptionText(configured, i)));
  }
  return out;
}

std::optional<FixedFact> differingAccess(AccessMode configured, AccessMode cluster) {
  if (configured == cluster || cluster == AccessMode::Closed) return std::nullopt;
  return FixedFact{"cluster.access", std::string(toString(configured)), std::string(toString(cluster)),
                   "it applies to a new cluster only; run clusterkit access open or close"};
}

std::vector<FixedFact> differingSettings(const RebalanceSettings& configured,
                                         const RebalancePolicy& cluster) {
  std::vector<FixedFact> out;
  for (std::size_t i = 0; i < kPolicyOptions; ++i)
    if (configured.given[i])
      compare(out, std::string("rebalance.") + policyOptions()[i].name, policyText(configured.policy, i),
              policyText(cluster, i),
              remedyFor("rebalance settings", policyOptions()[i].name, policyText(configured.policy, i)));
  return out;
}

}  // namespace clusterkit
