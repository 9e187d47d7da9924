// The settings that an operator may change in a running cluster. They are part of the cluster's facts
// (cluster_facts.hpp), and override the configuration files of the nodes.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "cluster/fields/setting_rows.hpp"
#include "cluster/model/cluster_facts.hpp"

namespace clusterkit {

struct ApplyStep;
struct Outcome;

inline constexpr std::int64_t kMinQuotaSetting = std::int64_t{1} << 20,
                              kMaxQuotaSetting = std::int64_t{16} << 30;

// The field numbers are those of ClusterFacts. In a command, they are the option numbers.
inline constexpr fields::SettingRows kClusterSettingRows{
    fields::SettingRow<&ChangeableFacts::replicationFactor, 5>(
        "replication_factor", CK_TYPE_INT, "3", "Copies of each partition, including the primary", 1, 16),
    fields::SettingRow<&ChangeableFacts::maxVoters, 6>(
        "max_voters", CK_TYPE_INT, "5", "Maximum number of voters, an odd number; further nodes are learners",
        1, 15),
    fields::SettingRow<&ChangeableFacts::valueQuotaBytes, 8>(
        "value_quota", CK_TYPE_SIZE, "64MiB",
        "Quota of the key-value store: all keys and values, plus 128 bytes per key", kMinQuotaSetting,
        kMaxQuotaSetting),
    fields::SettingRow<&ChangeableFacts::idempotencyRetain, 10>(
        "idempotency_retain", CK_TYPE_INT, "10000", "Number of results kept for idempotent retries", 100,
        kMaxRetain),
    fields::SettingRow<&ChangeableFacts::eventsRetain, 9>("events.retain", CK_TYPE_INT, "10000",
                                                          "Number of events to retain", 100, kMaxRetain),
    fields::SettingRow<&ChangeableFacts::serviceQuotaBytes, 15, 2>(
        "service_quota", CK_TYPE_SIZE, "128MiB",
        "Quota for all services and their checks, plus about 1 KiB per service", kMinQuotaSetting,
        kMaxQuotaSetting)};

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

auto tableOf(fields::Type<ChangeableFacts>)
    -> decltype(fields::tableByOptionNumber(kClusterSettingRows,
                                            std::make_index_sequence<kClusterSettingRows.options.size()>()));
// Naming an option requires its feature level even if its value is 0. Released versions do not apply this
// rule to service_quota, the option of level 2.
struct NamedClusterOptions : fields::Varints<2, &SetClusterSettings::only> {
  static FeatureLevel level(const SetClusterSettings& command) {
    const FeatureLevel named = kClusterSettingRows.levelOfOptions(command.only);
    return named > 2 ? named : 0;
  }
};
auto tableOf(fields::Type<SetClusterSettings>)
    -> fields::Table<fields::Message<1, &SetClusterSettings::settings>, NamedClusterOptions,
                     fields::OptionalVarint<3, &SetClusterSettings::expectedVersion>>;

}  // namespace clusterkit
