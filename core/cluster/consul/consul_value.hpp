// The key-value store of Consul's API, which is separate from that of the native API. Each value has flags
// that its client chooses, and counts how often a session has locked it (lock.hpp).
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/persistent_map.hpp"
#include "base/shared_text.hpp"
#include "cluster/fields/record_fields.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit {

struct ApplyStep;
struct ClusterState;
struct Outcome;

inline constexpr std::size_t kMaxConsulValueBytes = 512 * 1024;
inline constexpr std::size_t kMaxConsulChanges = 128;  // The limit is per transaction.

struct ConsulValue {
  SharedText bytes;
  std::uint64_t flags = 0;
  std::uint64_t timesLocked = 0;
  LogIndex createdAt, changedAt;
};

// ConsulChange is one operation of a transaction.
struct ConsulChange {
  enum class Kind : std::uint8_t {
    Set = 1,
    Lock = 2,    // Acquires the lock and sets the value.
    Unlock = 3,  // Releases the lock and sets the value.
    Delete = 4,
    DeleteTree = 5,  // Deletes all keys that begin with `key`.
    Check = 6,       // Only checks `expected`, and that `session`, if given, holds the lock.
    CheckTree = 7,   // Only checks that treeStamp() of `key` equals {`expected`, `flags`}.
  };
  Kind kind = Kind::Set;
  std::string key;
  SharedText bytes = {};
  std::uint64_t flags = 0;
  // If `expected` is set, it must equal ConsulValue::changedAt. 0 requires that the key does not exist.
  std::optional<std::uint64_t> expected = {};
  std::string session = {};
};
std::string_view toString(ConsulChange::Kind kind);

// ChangeConsulValues applies all changes or none. Each change sees the effects of those before it. After a
// refusal, Outcome::version is the position of the refused change. Only the leader may propose a command that
// acquires locks, because it knows the lock delays.
struct ChangeConsulValues {
  static constexpr std::string_view name = "change_consul_values";
  static constexpr std::uint32_t since = 1;
  std::vector<ConsulChange> changes;
};
Outcome applyBody(ApplyStep& step, const ChangeConsulValues& command);
// Applies one change to a private copy of the state, as apply would at `index`. The events are discarded.
Outcome applyToCopy(ClusterState& copy, LogIndex index, const ConsulChange& change);

// ConsulIndex records when values were changed or deleted. From feature level 7 on, snapshots and the state
// hash include it, except for the recent changes. Below that level, everything before the snapshot that this
// node last loaded counts as changed at that snapshot's index.
struct ConsulIndex {
  // `deletedAt` maps a deleted key to the index of its deletion. Deletions before `forgottenAt` may be
  // missing.
  PersistentMap<LogIndex> deletedAt;
  LogIndex forgottenAt;
  // `recent` holds the keys of the latest changes, ordered by index and then by key.
  PersistentMap<std::string> recent;
  LogIndex recentSince;  // `recent` has every change after this index.
  LogIndex changedAt;    // This is the index of the last change of any value.
};

namespace fields {

auto tableOf(Type<ConsulValue>)
    -> Table<Data<2, &ConsulValue::bytes>, Varint<3, &ConsulValue::flags>,
             Varint<4, &ConsulValue::timesLocked>, Varint<5, &ConsulValue::createdAt>,
             Varint<6, &ConsulValue::changedAt>>;
auto tableOf(Type<ConsulChange>)
    -> Table<Word<1, &ConsulChange::kind>, Data<2, &ConsulChange::key>, Data<3, &ConsulChange::bytes>,
             Varint<4, &ConsulChange::flags>, OptionalVarint<5, &ConsulChange::expected>,
             Data<6, &ConsulChange::session>>;
auto tableOf(Type<ChangeConsulValues>) -> Table<Message<1, &ChangeConsulValues::changes>>;

}  // namespace fields
}  // namespace clusterkit
