// The last changes of each partition's owners, since feature level 2. They are kept apart from the events, which a busy
// cluster forgets within minutes. The newest change of a partition names the owners that the map has.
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
inline constexpr FeatureLevel kOwnerHistoryLevel = 2;

// A moment that is recorded although the owners may have stayed.
enum class HistoryMark : std::uint8_t {
  None = 0,
  Upgrade = 1,  // the history begins; the owners may be much older
  Restore = 2,  // what the cluster did after the copy was made is not known
};

struct PastOwners {
  WallTime at{};
  LogIndex index;
  Epoch epoch;                 // that the partition got; it also rises while the owners stay
  std::vector<NodeId> owners;  // the primary first
  HistoryMark mark = HistoryMark::None;
  ChangeReason reason{};       // 0 for a mark
  RebalanceTrigger trigger{};  // of the rebalance that made the change; 0: none did
  NodeId triggerNode = {};

  friend bool operator==(const PastOwners&, const PastOwners&) = default;
};
std::string_view reasonOf(const PastOwners& change);  // the word of its reason, "upgrade" or "restore"

// The changes stay encoded: a partition costs one allocation of about 1 KiB, and a new change decodes only the newest.
struct OwnerHistory {
  PartitionId partition;
  SharedText changes;  // OwnerChanges of the schema, newest first
};

// Newest first; empty for damaged bytes.
std::vector<PastOwners> changesIn(const OwnerHistory& history);
std::optional<PastOwners> newestIn(const OwnerHistory& history);
// `change` comes first. It replaces a change of the same log entry, which no reader has seen. The oldest may go.
OwnerHistory withChange(const OwnerHistory& history, const PastOwners& change);
// Returns the history in which changes that are dated after `limit` have that date.
OwnerHistory withDatesUpTo(const OwnerHistory& history, WallTime limit);

auto tableOf(fields::Type<OwnerHistory>)
    -> fields::Table<fields::Varint<1, &OwnerHistory::partition>, fields::Data<2, &OwnerHistory::changes>>;

inline std::string keyOf(const OwnerHistory& history) { return std::string(BigEndianKey(history.partition)); }
bool fits(const PersistentMap<OwnerHistory>::Entry& entry);

}  // namespace clusterkit
