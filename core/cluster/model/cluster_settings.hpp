// What an operator may change of a running cluster: these facts (cluster_facts.hpp) are the cluster's, whatever the
// configuration files of its nodes say.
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

// `only` says which values count, so that two operators who change different ones at the same time both succeed.
struct SetClusterSettings {
  static constexpr std::string_view name = "set_cluster_settings";
  static constexpr std::uint32_t since = 1;
  ChangeableFacts settings;
  std::vector<std::uint32_t> only = {};               // numbers of fields of `settings`; at least one
  std::optional<std::uint64_t> expectedVersion = {};  // compare-and-set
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
