// The commands by which a running cluster changes its plugins. core/swap decides when to propose them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>
#include "cluster/fields/record_fields.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit {

struct ApplyStep;
struct Outcome;

// SwapMember is one run of a node, and the address at which a transport reaches it.
struct SwapMember {
  MemberId member;
  std::uint64_t boot = 0;  // A command is refused if the node has restarted since. 0 matches every run.
  std::string endpoint, key;
  bool votes = false;  // Only SealLog uses this.
  friend bool operator==(const SwapMember&, const SwapMember&) = default;
};

// SealLog ends the log: no later entry of it takes effect. The state, which the command does not change, is
// the first snapshot of a new log. The command is refused unless `members` lists every node.
struct SealLog {
  static constexpr std::string_view name = "seal_log";
  static constexpr std::uint32_t since = 3;
  std::string plugin;  // This consensus plugin keeps the new log.
  std::vector<SwapMember> members;
  std::uint64_t ticket = 0;  // See clusterkit/consensus_swap.h.
  // If this is set, the new log begins with the first member alone, who then adds the others.
  bool soleFounder = false;
  // If this is also set, that member bootstraps an empty log, whose indexes and terms the host shifts.
  bool shifts = false;
};
Outcome applyBody(ApplyStep& step, const SealLog& command);

// SwitchTransport gives all nodes their addresses on another transport. It is refused unless `members` lists
// every node.
struct SwitchTransport {
  static constexpr std::string_view name = "switch_transport";
  static constexpr std::uint32_t since = 3;
  std::vector<SwapMember> members;
};
Outcome applyBody(ApplyStep& step, const SwitchTransport& command);

// ExtendGrace restarts the grace period of a node that is down because it copies its data to another storage
// plugin. It has no effect on a node that is up.
struct ExtendGrace {
  static constexpr std::string_view name = "extend_grace";
  static constexpr std::uint32_t since = 3;
  MemberId member;
};
Outcome applyBody(ApplyStep& step, const ExtendGrace& command);

namespace fields {
auto tableOf(Type<SwapMember>)
    -> Table<Fixed64<1, &SwapMember::member>, Varint<2, &SwapMember::boot>, Data<3, &SwapMember::endpoint>,
             Data<4, &SwapMember::key>, Varint<5, &SwapMember::votes>>;
auto tableOf(Type<SealLog>)
    -> Table<Data<1, &SealLog::plugin>, Message<2, &SealLog::members>, Fixed64<3, &SealLog::ticket>,
             Varint<4, &SealLog::soleFounder>, Varint<5, &SealLog::shifts>>;
auto tableOf(Type<SwitchTransport>) -> Table<Message<1, &SwitchTransport::members>>;
auto tableOf(Type<ExtendGrace>) -> Table<Fixed64<1, &ExtendGrace::member>>;
}  // namespace fields

}  // namespace clusterkit
