// Locks on keys, which sessions hold (session.hpp). Locks are advisory: a write that does not ask for the
// lock succeeds.
//
// Each collection of values has its own locks, called its LockSpace. apply_locks.hpp has the rules that they
// share.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/persistent_map.hpp"
#include "base/shared_text.hpp"
#include "cluster/fields/record_fields.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit {

struct ApplyStep;
struct ClusterState;
struct Outcome;

inline constexpr std::size_t kMaxLocksOfSession = 1000;
// From this level on, the lock delay also follows the deletion of a locked key.
inline constexpr FeatureLevel kDeletionDelayLevel = 8;

enum class LockSpace : std::uint8_t { Values = 1, Consul = 2 };
std::string_view toString(LockSpace space);

struct LockRecord {
  LockSpace space = LockSpace::Values;
  std::string key;
  std::string session;  // This session holds the lock.
  LogIndex index;       // The index of the acquisition is the fencing number.
};
using Locks = PersistentMap<LockRecord>;  // The key is lockName().

inline std::string lockName(LockSpace space, std::string_view key) {
  return std::string(1, static_cast<char>(space)).append(key);
}
inline std::string keyOf(const LockRecord& lock) { return lockName(lock.space, lock.key); }

// Returns why the session cannot acquire the lock, or nullopt if it can or already holds it.
std::optional<Outcome> whyNotAcquire(const ClusterState& state, LockSpace space, std::string_view key,
                                     std::string_view session);

// AcquireLock acquires the lock and writes the value. If `bytes` is empty, an existing value keeps its
// content. Outcome::version is the fencing number. Only the leader proposes this command, because it knows
// the lock delays.
struct AcquireLock {
  static constexpr std::string_view name = "acquire_lock";
  static constexpr std::uint32_t since = 1;
  std::string key;
  SharedText bytes;
  std::string session;
};
// ReleaseLock releases the lock, and writes the value in the same way as AcquireLock.
struct ReleaseLock {
  static constexpr std::string_view name = "release_lock";
  static constexpr std::uint32_t since = 1;
  std::string key;
  SharedText bytes;
  std::string session;
};
// ResumeLocks ends the wait after a restore, once no lock holder from before the restore can still be
// running.
struct ResumeLocks {
  static constexpr std::string_view name = "resume_locks";
  static constexpr std::uint32_t since = 2;
};
Outcome applyBody(ApplyStep& step, const ResumeLocks& command);
Outcome applyBody(ApplyStep& step, const AcquireLock& command);
Outcome applyBody(ApplyStep& step, const ReleaseLock& command);

auto tableOf(fields::Type<LockRecord>)
    -> fields::Table<fields::Word<1, &LockRecord::space>, fields::Data<2, &LockRecord::key>,
                     fields::Data<3, &LockRecord::session>, fields::Varint<4, &LockRecord::index>>;
auto tableOf(fields::Type<AcquireLock>)
    -> fields::Table<fields::Data<1, &AcquireLock::key>, fields::Data<2, &AcquireLock::bytes>,
                     fields::Data<3, &AcquireLock::session>>;
auto tableOf(fields::Type<ReleaseLock>)
    -> fields::Table<fields::Data<1, &ReleaseLock::key>, fields::Data<2, &ReleaseLock::bytes>,
                     fields::Data<3, &ReleaseLock::session>>;
auto tableOf(fields::Type<ResumeLocks>) -> fields::Table<>;

}  // namespace clusterkit
