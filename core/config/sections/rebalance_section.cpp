#include "config/sections/rebalance_section.hpp"

#include "config/sections/keys.hpp"

namespace clusterkit {
namespace {

constexpr SectionKey<RebalanceSettings> kPlacementKeys[] = {
    into<&RebalanceSettings::strategy>(
        choiceOption("strategy", "balanced|rendezvous-md5", "balanced",
                     "How partitions are placed on nodes; fixed when the cluster is created")),
};

}  // namespace

SectionSchema rebalanceSection() {
  SectionSchema schema{"rebalance", false, SectionOwner::Core,
                       "Placement and movement of partitions. These keys apply to a new cluster only; change "
                       "them later with 'clusterkit rebalance settings'.",
                       rowsOf(kPlacementKeys)};
  const auto policy = policyOptions();
  schema.rows.insert(schema.rows.end(), policy.begin(), policy.end());
  return schema;
}

RebalanceSettings readRebalance(const ConfigSection& given, const CheckedOptions& options) {
  auto rebalance = readKeys(kPlacementKeys, options);
  for (std::size_t i = 0; i < kPolicyOptions; ++i) {
    const char* const key = policyOptions()[i].name;
    setPolicyText(rebalance.policy, i, options.text(key));
    rebalance.given[i] = given.values.contains(key);
  }
  return rebalance;
}

}  // namespace clusterkit
