// The event of groups, from feature level 2 on. Every command that changes a group emits at least one.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/groups/group.hpp"

namespace clusterkit {

struct GroupChange {
  enum class Kind : std::uint8_t {
    Created = 1,
    Changed = 2,  // Its settings, its partitions or a pin changed.
    Deleted = 3,
    WorkerJoined = 4,
    WorkerChanged = 5,
    WorkerLeft = 6,
    GrantsChanged = 7,  // Only grants changed.
    PartitionFailed = 8,
  };
  struct Grant {
    std::string partition;
    GrantState state = GrantState::Free;
    std::string worker;
    LogIndex epoch;
  };
  // If more grants than this changed, `grants` is empty and only `grantsChanged` counts them, because the
  // state keeps thousands of events.
  static constexpr std::size_t kMaxListed = 64;

  Kind kind = Kind::Changed;
  std::string group;
  std::string worker = {}, run = {};
  std::string reason = {};  // For WorkerLeft, this is the name of a WorkerEnd.
  std::uint32_t grantsChanged = 0;
  std::vector<Grant> grants = {};
  // For PartitionFailed, `partition` has failed `failures` times in a row, and `reason` says why.
  std::string partition = {};
  std::uint32_t failures = 0;
};
std::string_view toString(GroupChange::Kind kind);
constexpr FeatureLevel sinceLevel(GroupChange::Kind kind) {
  return kind == GroupChange::Kind::PartitionFailed ? kWorkerHealthLevel : 0;
}

auto tableOf(fields::Type<GroupChange::Grant>) -> fields::Table<
    fields::Data<1, &GroupChange::Grant::partition>, fields::Word<2, &GroupChange::Grant::state>,
    fields::Data<3, &GroupChange::Grant::worker>, fields::Varint<4, &GroupChange::Grant::epoch>>;
auto tableOf(fields::Type<GroupChange>)
    -> fields::Table<fields::Word<1, &GroupChange::kind>, fields::Data<2, &GroupChange::group>,
                     fields::Data<3, &GroupChange::worker>, fields::Data<4, &GroupChange::run>,
                     fields::Data<5, &GroupChange::reason>, fields::Varint<6, &GroupChange::grantsChanged>,
                     fields::Message<7, &GroupChange::grants>,
                     fields::Since<3, fields::Data<8, &GroupChange::partition>>,
                     fields::Since<3, fields::Varint<9, &GroupChange::failures>>>;

}  // namespace clusterkit
