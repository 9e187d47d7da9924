// What the cluster has decided counts for every node, whatever its own configuration says. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cluster/model/cluster_facts.hpp"
#include "config/settings.hpp"

namespace clusterkit {

struct FixedFact {
  std::string key;  // "cluster.value_quota"
  std::string configured;
  std::string cluster;  // what counts
  std::string reason;   // why

  friend bool operator==(const FixedFact&, const FixedFact&) = default;
};

// What was fixed when the cluster was created, and what 'clusterkit settings' changes.
std::vector<FixedFact> differingFacts(const ClusterFacts& configured, const ClusterFacts& cluster);
// The settings of rebalancing, of what the configuration names: a default that nobody has written down is no difference.
std::vector<FixedFact> differingSettings(const RebalanceSettings& configured, const RebalancePolicy& cluster);
// Compares cluster.access with the cluster's mode. A closed cluster never differs, because no value of the key
// creates one.
std::optional<FixedFact> differingAccess(AccessMode configured, AccessMode cluster);

}  // namespace clusterkit
