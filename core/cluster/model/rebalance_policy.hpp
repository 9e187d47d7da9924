// How the cluster rebalances: one policy in the replicated state, so that every leader does the same. Until there
// is one, below feature level 1, each leader goes by its own configuration file.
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

// With handoff = safe: what happens to a partition when none of its whole owners lives.
enum class NoWholeOwner : std::uint8_t { Wait = 1, Promote = 2 };
std::string_view toString(NoWholeOwner choice);

// The default of the configuration, and so of a new cluster.
inline constexpr Duration kDefaultEvenAfter = std::chrono::minutes(1);
inline constexpr std::uint32_t kEvenAfterOption = 8;  // where a command names it

// The defaults are those of the configuration (policy_options.hpp), except `evenAfter`: older versions had none.
struct RebalancePolicy {
  Duration delay = std::chrono::milliseconds(200);  // changes that come together are one rebalance
  Duration grace = std::chrono::seconds(10);        // an absent node keeps its copies so long
  std::uint32_t maxMoves = 8;                       // per node at once, gaining or giving
  HandoffMode handoff = HandoffMode::Immediate;
  Duration handoffTimeout = std::chrono::minutes(5);
  NoWholeOwner noWholeOwner = NoWholeOwner::Wait;
  std::uint64_t version = 0;  // log index of the last change; only apply sets it
  std::string follow =
      {};  // a service: nodes where it fails are no primaries, and after `grace` no owners; empty: none
  // A node that has been up and whole for so long gets its share of primaries back; 0: never. Since feature level 2.
  Duration evenAfter{};

  friend bool operator==(const RebalancePolicy&, const RebalancePolicy&) = default;
};

// `only` says which values count, so that two operators who change different ones at the same time both succeed.
struct SetRebalancePolicy {
  static constexpr std::string_view name = "set_rebalance_policy";
  static constexpr std::uint32_t since = 1;
  RebalancePolicy policy;
  std::vector<std::uint32_t> only = {};  // numbers of options (policy_options.hpp), from 1 on; empty: all
  std::optional<std::uint64_t> expectedVersion = {};  // compare-and-set; 0: there is no policy yet
};
Outcome applyBody(ApplyStep& step, const SetRebalancePolicy& command);

auto tableOf(fields::Type<RebalancePolicy>) -> fields::Table<
    fields::Varint<1, &RebalancePolicy::delay>, fields::Varint<2, &RebalancePolicy::grace>,
    fields::Varint<3, &RebalancePolicy::maxMoves>, fields::Word<4, &RebalancePolicy::handoff>,
    fields::Varint<5, &RebalancePolicy::handoffTimeout>, fields::Word<6, &RebalancePolicy::noWholeOwner>,
    fields::Varint<7, &RebalancePolicy::version>, fields::Data<8, &RebalancePolicy::follow>,
    fields::Since<2, fields::Varint<9, &RebalancePolicy::evenAfter>>>;
// An older version would refuse an option that it does not know, also where the value is 0.
struct NamedPolicyOptions : fields::Varints<2, &SetRebalancePolicy::only> {
  static FeatureLevel level(const SetRebalancePolicy& command) {
    return std::ranges::count(command.only, kEvenAfterOption) > 0 ? 2 : 0;
  }
};
auto tableOf(fields::Type<SetRebalancePolicy>)
    -> fields::Table<fields::Message<1, &SetRebalancePolicy::policy>, NamedPolicyOptions,
                     fields::OptionalVarint<3, &SetRebalancePolicy::expectedVersion>>;

}  // namespace clusterkit
