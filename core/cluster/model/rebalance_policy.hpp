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

#include "cluster/fields/record_fields.hpp"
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
// These are the options' numbers in SetRebalancePolicy::only.
inline constexpr std::uint32_t kEvenAfterOption = 8, kStrictZonesOption = 9, kMassFailureGraceOption = 10,
                               kRemoveAfterOption = 11;

// The defaults are those of the configuration (policy_options.hpp), except for the fields from `evenAfter`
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

// SetRebalancePolicy changes the values that `only` names, so two operators who change different values at
// the same time both succeed.
struct SetRebalancePolicy {
  static constexpr std::string_view name = "set_rebalance_policy";
  static constexpr std::uint32_t since = 1;
  RebalancePolicy policy;
  // `only` lists option numbers (policy_options.hpp), starting at 1. An empty list means all options.
  std::vector<std::uint32_t> only = {};
  // If `expectedVersion` is set, it must equal RebalancePolicy::version. 0 requires that there is no policy
  // yet.
  std::optional<std::uint64_t> expectedVersion = {};
};
Outcome applyBody(ApplyStep& step, const SetRebalancePolicy& command);

auto tableOf(fields::Type<RebalancePolicy>) -> fields::Table<
    fields::Varint<1, &RebalancePolicy::delay>, fields::Varint<2, &RebalancePolicy::grace>,
    fields::Varint<3, &RebalancePolicy::maxMoves>, fields::Word<4, &RebalancePolicy::handoff>,
    fields::Varint<5, &RebalancePolicy::handoffTimeout>, fields::Word<6, &RebalancePolicy::noWholeOwner>,
    fields::Varint<7, &RebalancePolicy::version>, fields::Data<8, &RebalancePolicy::follow>,
    fields::Since<2, fields::Varint<9, &RebalancePolicy::evenAfter>>,
    fields::Since<3, fields::Varint<10, &RebalancePolicy::strictZones>>,
    fields::Since<3, fields::Varint<11, &RebalancePolicy::massFailureGrace>>,
    fields::Since<4, fields::Varint<12, &RebalancePolicy::removeAfter>>>;
// Naming an option requires its feature level even if its value is 0, because an older version would refuse
// the unknown option.
struct NamedPolicyOptions : fields::Varints<2, &SetRebalancePolicy::only> {
  static FeatureLevel level(const SetRebalancePolicy& command) {
    const auto names = [&command](std::uint32_t option) {
      return std::ranges::count(command.only, option) > 0;
    };
    if (names(kRemoveAfterOption)) return 4;
    if (names(kStrictZonesOption) || names(kMassFailureGraceOption)) return 3;
    return names(kEvenAfterOption) ? 2 : 0;
  }
};
auto tableOf(fields::Type<SetRebalancePolicy>)
    -> fields::Table<fields::Message<1, &SetRebalancePolicy::policy>, NamedPolicyOptions,
                     fields::OptionalVarint<3, &SetRebalancePolicy::expectedVersion>>;

}  // namespace clusterkit
