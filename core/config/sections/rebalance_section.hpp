// The section [rebalance].
#pragma once

#include <string>

#include "cluster/settings/policy_options.hpp"
#include "config/sections/section_schema.hpp"

namespace clusterkit {

struct RebalanceSettings {
  // This is one of the names in placement/placement_strategy.hpp.
  std::string strategy;
  // As the leader, this node proposes this policy if the cluster has none yet.
  RebalancePolicy policy;
  // These fields of `policy` are set explicitly in the configuration.
  PolicyKeys given;
};

SectionSchema rebalanceSection();
RebalanceSettings readRebalance(const ConfigSection& given, const CheckedOptions& options);

}  // namespace clusterkit
