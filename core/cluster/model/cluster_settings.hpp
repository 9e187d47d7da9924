// The settings that an operator may change in a running cluster. They are part of the cluster's facts
// (cluster_facts.hpp), and override the configuration files of the nodes.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "cluster/fields/record_fields.hpp"
#include "cluster/model/cluster_facts.hpp"

namespace clusterkit {

struct ApplyStep;
struct Outcome;

// SetClusterSettings changes the settings that `only` names, so two operators who change different settings
// at the same time both succeed.
struct SetClusterSettings {
  static constexpr std::string_view name = "set_cluster_settings";
  static constexpr std::uint32_t since = 1;
  ChangeableFacts settings;
  // `only` lists field numbers of `settings`, and must not be empty.
  std::vector<std::uint32_t> only = {};
  // If `expectedVersion` is set, it must equal ClusterFacts::settingsVersion.
  std::optional<std::uint64_t> expectedVersion = {};
};
Outcome applyBody(ApplyStep& step, const SetClusterSettings& command);

auto tableOf(fields::Type<ChangeableFacts>) -> fields::Table<
    fields::Varint<1, &ChangeableFacts::replicationFactor>, fields::Varint<2, &ChangeableFacts::maxVoters>,
    fields::Varint<3, &ChangeableFacts::valueQuotaBytes>,
    fields::Varint<4, &ChangeableFacts::idempotencyRetain>, fields::Varint<5, &ChangeableFacts::eventsRetain>,
    fields::Since<2, fields::Varint<6, &ChangeableFacts::serviceQuotaBytes>>>;
auto tableOf(fields::Type<SetClusterSettings>)
    -> fields::Table<fields::Message<1, &SetClusterSettings::settings>,
                     fields::Varints<2, &SetClusterSettings::only>,
                     fields::OptionalVarint<3, &SetClusterSettings::expectedVersion>>;

}  // namespace clusterkit
