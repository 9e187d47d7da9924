// Values that programs keep by Consul's API, apart from those of our own API. Each has flags of its program, and counts its
// locks, which sessions hold (lock.hpp).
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
inline constexpr std::size_t kMaxConsulChanges = 128;  // in one transaction

struct ConsulValue {
  SharedText bytes;
  std::uint64_t flags = 0;
  std::uint64_t timesLocked = 0;
  LogIndex createdAt, changedAt;
};

struct ConsulChange {
  enum class Kind : std::uint8_t {
    Set = 1,
    Lock = 2,    // sets it, too
    Unlock = 3,  // likewise
    Delete = 4,
    DeleteTree = 5,  // all whose keys begin with this one
    Check = 6,       // changes nothing: `expected`, and the lock of `session` if one is named
    CheckTree = 7,   // those whose keys begin with this one are as treeStamp() says: `expected` and `flags`
  };
  Kind kind = Kind::Set;
  std::string key;
  SharedText bytes = {};
  std::uint64_t flags = 0;
  std::optional<std::uint64_t> expected = {};  // ConsulValue::changedAt; 0: there is no such value
  std::string session = {};
};
std::string_view toString(ConsulChange::Kind kind);

// All or nothing: each change finds what those before it have left. Outcome::version is the number of the one that was
// refused. What takes locks is for the leader to propose, because it knows the lock delays.
struct ChangeConsulValues {
  static constexpr std::string_view name = "change_consul_values";
  static constexpr std::uint32_t since = 1;
  std::vector<ConsulChange> changes;
};
Outcome applyBody(ApplyStep& step, const ChangeConsulValues& command);
// Makes one change in a private copy of the state, as apply would at `index`.
Outcome applyToCopy(ClusterState& copy, LogIndex index, const ConsulChange& change);

// When values have changed, deletions included. It follows from the changes, and is known since this node's last snapshot:
// what was before counts as changed there.
struct ConsulIndex {
  PersistentMap<LogIndex> deletedAt;  // by key; what was deleted before `forgottenAt` may be missing
  LogIndex forgottenAt;
  PersistentMap<std::string> recent;  // the keys of the last changes, by their index, then by key
  LogIndex recentSince;               // all changes behind this one are among them
  LogIndex changedAt;                 // the last change of any value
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
