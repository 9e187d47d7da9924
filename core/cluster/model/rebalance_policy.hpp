// The rebalance policy. It is part of the replicated state, so every leader follows the same one. Until the
// state has one, as below feature level 1, each leader follows its own configuration file.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/fields/setting_rows.hpp"
#include "cluster/model/rebalance.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit {

struct ApplyStep;
struct Outcome;

// NoWholeOwner says what happens to a partition when none of its in-sync owners is up, with `handoff = safe`.
enum class NoWholeOwner : std::uint8_t { Wait = 1, Promote = 2 };
std::string_view toString(NoWholeOwner choice);

// The default of `even_after` in the configuration, and therefore in a new cluster.
inline constexpr Duration kDefaultEvenAfter = std::chrono::minutes(1);

// The defaults are those of the configuration (the rows below), except for the fields from `evenAfter`
// on, which older versions do not have.
struct RebalancePolicy {
  Duration delay = std::chrono::milliseconds(200);  // Changes within this time make one rebalance.
  Duration grace = std::chrono::seconds(10);        // An absent node keeps its copies for this long.
  // `maxMoves` limits the concurrent moves per node, incoming or outgoing.
  std::uint32_t maxMoves = 8;
  HandoffMode handoff = HandoffMode::Immediate;
  Duration handoffTimeout = std::chrono::minutes(5);
  NoWholeOwner noWholeOwner = NoWholeOwner::Wait;
  std::uint64_t version = 0;  // This is the log index of the last change. Only apply sets it.
  // `follow` names a service, or is empty. A node on which the service fails loses its primaries, and after
  // `grace` its copies.
  std::string follow = {};
  // A node that has been up and in sync for this long gets its share of primaries back. 0 means never. The
  // field exists from feature level 2 on.
  Duration evenAfter{};
  // Surviving the loss of a zone outranks balance. This field and the next exist from feature level 3 on.
  bool strictZones = false;
  // After a mass failure, the nodes that are down keep their copies for this long. 0 turns the brake off.
  Duration massFailureGrace{};
  // A node that has been gone for this long is removed. 0 means never. It exists from feature level 4 on.
  Duration removeAfter{};

  friend bool operator==(const RebalancePolicy&, const RebalancePolicy&) = default;
};

inline constexpr fields::SettingRows kPolicySettingRows{
    fields::SettingRow<&RebalancePolicy::delay, 1>(
        "delay", "200ms", "Joins and leaves within this time are batched into one rebalance", Duration(),
        std::chrono::hours(1)),
    fields::SettingRow<&RebalancePolicy::grace, 2>(
        "grace", "10s", "How long a node may be down before its copies are reassigned", Duration(),
        std::chrono::hours(24)),
    fields::SettingRow<&RebalancePolicy::maxMoves, 3>("max_moves", CK_TYPE_INT, "8",
                                                      "Maximum concurrent moves per node", 1, 10'000),
    fields::SettingRow<&RebalancePolicy::handoff, 4>("handoff", "immediate|acknowledged|safe", "immediate",
                                                     "Whether a new owner takes over once its data hooks, if "
                                                     "any, have copied, or once it has reported that it "
                                                     "holds the data"),
    fields::SettingRow<&RebalancePolicy::handoffTimeout, 5>(
        "handoff_timeout", "5m",
        "Maximum wait for a new owner's report, or with handoff = immediate for each copy by a sink without "
        "events",
        std::chrono::seconds(1), std::chrono::hours(168)),
    fields::SettingRow<&RebalancePolicy::noWholeOwner, 6>(
        "no_whole_owner", "wait|promote", "wait",
        "With handoff = safe, what happens to a partition when no in-sync owner is up: wait for "
        "one, or promote another owner and lose writes"),
    fields::SettingRow<&RebalancePolicy::follow, 8>(
        "follow", CK_TYPE_STRING, "",
        "Name of a service that runs next to each node. A node where its check fails loses its primaries, "
        "and after 'grace' its copies; empty: only node health applies"),
    fields::SettingRow<&RebalancePolicy::evenAfter, 9, 2>(
        "even_after", "1m",
        "How long a node must be up and in sync before it gets its share of primaries back; 0: never",
        Duration(), std::chrono::hours(24)),
    fields::SettingRow<&RebalancePolicy::strictZones, 10, 3>(
        "strict_zones", CK_TYPE_BOOL, "true",
        "Keep the copies of each partition in at least two zones, even if that gives some nodes more than "
        "their share"),
    fields::SettingRow<&RebalancePolicy::massFailureGrace, 11, 3>(
        "mass_failure_grace", "30m",
        "How long copying waits when at least 2 nodes and 30 % of the nodes are down; 0: only 'grace' "
        "applies",
        Duration(), std::chrono::hours(168)),
    fields::SettingRow<&RebalancePolicy::removeAfter, 12, 4>(
        "remove_after", "72h",
        "How long a node without copies or a vote may be gone before it is removed; 0: never", Duration(),
        std::chrono::hours(8760))};

inline constexpr std::uint32_t kFollowOption = kPolicySettingRows.optionNumber("follow");
inline constexpr std::uint32_t kEvenAfterOption = kPolicySettingRows.optionNumber("even_after");
inline constexpr std::uint32_t kStrictZonesOption = kPolicySettingRows.optionNumber("strict_zones");
inline constexpr std::uint32_t kMassFailureGraceOption =
    kPolicySettingRows.optionNumber("mass_failure_grace");
inline constexpr std::uint32_t kRemoveAfterOption = kPolicySettingRows.optionNumber("remove_after");

// SetRebalancePolicy changes the values that `only` names, so two operators who change different values at
// the same time both succeed.
struct SetRebalancePolicy {
  static constexpr std::string_view name = "set_rebalance_policy";
  static constexpr std::uint32_t since = 1;
  RebalancePolicy policy;
  // `only` lists option numbers of kPolicySettingRows, starting at 1. An empty list means all options.
  std::vector<std::uint32_t> only = {};
  // If `expectedVersion` is set, it must equal RebalancePolicy::version. 0 requires that there is no policy
  // yet.
  std::optional<std::uint64_t> expectedVersion = {};
};
Outcome applyBody(ApplyStep& step, const SetRebalancePolicy& command);

auto tableOf(fields::Type<RebalancePolicy>)
    -> decltype(kPolicySettingRows)::TableWith<fields::Varint<7, &RebalancePolicy::version>>;
// Naming an option requires its feature level even if its value is 0, because an older version would refuse
// the unknown option.
struct NamedPolicyOptions : fields::Varints<2, &SetRebalancePolicy::only> {
  static FeatureLevel level(const SetRebalancePolicy& command) {
    return kPolicySettingRows.levelOfOptions(command.only);
  }
};
auto tableOf(fields::Type<SetRebalancePolicy>)
    -> fields::Table<fields::Message<1, &SetRebalancePolicy::policy>, NamedPolicyOptions,
                     fields::OptionalVarint<3, &SetRebalancePolicy::expectedVersion>>;

}  // namespace clusterkit
