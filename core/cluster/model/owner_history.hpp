// The latest changes of each partition's owners, from feature level 2 on. They are stored apart from the
// events, which a busy cluster drops within minutes. A partition's newest change names the owners that the
// partition map has.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/persistent_map.hpp"
#include "base/shared_text.hpp"
#include "cluster/fields/big_endian_key.hpp"
#include "cluster/fields/record_fields.hpp"
#include "cluster/model/event.hpp"

namespace clusterkit {

inline constexpr std::size_t kKeptOwnerChanges = 16;
// From this level on, the state records the last changes of each partition's owners.
inline constexpr FeatureLevel kOwnerHistoryLevel = 2;
// From this level on, the history also records promotions that may have lost writes.
inline constexpr FeatureLevel kRollbackLevel = 6;

// A HistoryMark identifies an entry that is recorded even if the owners did not change.
enum class HistoryMark : std::uint8_t {
  None = 0,
  Upgrade = 1,  // The history begins here. The owners may be much older.
  Restore = 2,  // What the cluster did after the backup was taken is unknown.
};

// PastOwners is one entry of a partition's history.
struct PastOwners {
  WallTime at{};
  LogIndex index;
  // `epoch` is the epoch that the partition got with this change. An epoch can also rise while the owners
  // stay the same.
  Epoch epoch;
  std::vector<NodeId> owners;  // The primary comes first.
  HistoryMark mark = HistoryMark::None;
  ChangeReason reason{};       // The reason is 0 for a mark.
  RebalanceTrigger trigger{};  // The trigger is 0 unless a rebalance made the change.
  NodeId triggerNode = {};

  friend bool operator==(const PastOwners&, const PastOwners&) = default;
};
// Returns the name of the change's reason or, for a mark, "upgrade" or "restore".
std::string_view reasonOf(const PastOwners& change);

// OwnerHistory keeps the changes encoded. A partition therefore costs one allocation of about 1 KiB, and
// adding a change decodes only the newest one.
struct OwnerHistory {
  PartitionId partition;
  SharedText changes;  // This is the schema's message OwnerChanges, newest first.
  // These identify the partition's last rollback, or are 0. In a rollback, the partition continues without
  // the data of its last in-sync owner, although no operator has asked for that.
  LogIndex rollbackIndex = {};
  WallTime rolledBackAt{};
};

// Decodes the changes, newest first. Returns an empty list if the bytes are damaged.
std::vector<PastOwners> changesIn(const OwnerHistory& history);
std::optional<PastOwners> newestIn(const OwnerHistory& history);
// Returns `history` with `change` added as the newest. It replaces a change from the same log entry, which no
// reader has seen. The oldest change is dropped if there are more than kKeptOwnerChanges.
OwnerHistory withChange(const OwnerHistory& history, const PastOwners& change);
// Returns `history` with every date after `limit` replaced by `limit`.
OwnerHistory withDatesUpTo(const OwnerHistory& history, WallTime limit);

auto tableOf(fields::Type<OwnerHistory>)
    -> fields::Table<fields::Varint<1, &OwnerHistory::partition>, fields::Data<2, &OwnerHistory::changes>,
                     fields::Since<6, fields::Varint<3, &OwnerHistory::rollbackIndex>>,
                     fields::Since<6, fields::Varint<4, &OwnerHistory::rolledBackAt>>>;

inline std::string keyOf(const OwnerHistory& history) { return std::string(BigEndianKey(history.partition)); }
bool fits(const PersistentMap<OwnerHistory>::Entry& entry);

}  // namespace clusterkit
