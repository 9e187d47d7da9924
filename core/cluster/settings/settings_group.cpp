#include "cluster/settings/settings_group.hpp"

#include <stdexcept>

#include "base/text.hpp"
#include "cluster/settings/cluster_options.hpp"
#include "cluster/settings/policy_options.hpp"

namespace clusterkit {
namespace {

// Sets each of `values` in `record` by calling `set`, and returns the numbers of these options for a command.
std::vector<std::uint32_t> setAll(std::span<const ck_option> options, const SettingsGroup::Values& values,
                                  auto& record, const auto& set) {
  std::vector<std::uint32_t> only;
  for (const auto& [option, text] : values) {
    try {
      set(record, option, text);
    } catch (const std::invalid_argument& fault) {
      throw std::invalid_argument(std::string(options[option].name) + " = " + inQuotes(text) + " " +
                                  fault.what());
    }
    only.push_back(static_cast<std::uint32_t>(option + 1));
  }
  return only;
}

}  // namespace

const SettingsGroup& rebalanceSettings() {
  static const SettingsGroup group = {
      "/v1/rebalance/settings",
      policyOptions(),
      {"strategy"},
      whyNoPolicy,
      [](const ClusterState& state, std::size_t option) {
        return policyText(*state.rebalancePolicy, option);
      },
      [](const ClusterState& state) { return state.rebalancePolicy->version; },
      [](const SettingsGroup::Values& values, std::optional<std::uint64_t> expected) -> CommandBody {
        SetRebalancePolicy command;
        command.only = setAll(policyOptions(), values, command.policy, setPolicyText);
        command.expectedVersion = expected;
        return command;
      }};
  return group;
}

const SettingsGroup& clusterSettings() {
  static const SettingsGroup group = {
      "/v1/cluster/settings",
      clusterOptions(),
      {"partition_count", "name"},
      [](const ClusterState&) -> std::optional<Outcome> { return std::nullopt; },
      [](const ClusterState& state, std::size_t option) { return clusterOptionText(*state.facts, option); },
      [](const ClusterState& state) { return state.facts->settingsVersion; },
      [](const SettingsGroup::Values& values, std::optional<std::uint64_t> expected) -> CommandBody {
        SetClusterSettings command;
        command.only = setAll(clusterOptions(), values, command.settings, setClusterOption);
        command.expectedVersion = expected;
        return command;
      }};
  return group;
}

}  // namespace clusterkit
