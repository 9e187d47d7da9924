// [rebalance]
#pragma once

#include <string>

#include "cluster/settings/policy_options.hpp"
#include "config/sections/section_schema.hpp"

namespace clusterkit {

struct RebalanceSettings {
  std::string strategy;    // a name of placement/placement_strategy.hpp
  RebalancePolicy policy;  // what this node proposes as a leader while the cluster has none
  PolicyKeys given;        // which of it the configuration names
};

SectionSchema rebalanceSection();
RebalanceSettings readRebalance(const ConfigSection& given, const CheckedOptions& options);

}  // namespace clusterkit
