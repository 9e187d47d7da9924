// Sessions. A client proves that it is up by renewing its session. When the session ends, its locks
// (lock.hpp) are released.
//
// Renewals are not replicated. The leader measures the time (controller/leases), and commits the expiry.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/persistent_map.hpp"
#include "cluster/fields/record_fields.hpp"
#include "cluster/model/node.hpp"
#include "clusterkit/types.hpp"

namespace clusterkit {

struct ApplyStep;
struct ClusterState;
struct Outcome;

inline constexpr std::size_t kMaxSessions = 10'000;
inline constexpr std::size_t kMaxSessionNameBytes = 255;
inline constexpr Duration kMinSessionTtl = std::chrono::seconds(1), kMaxSessionTtl = std::chrono::hours(48);
inline constexpr Duration kMaxLockDelay = std::chrono::hours(48);

inline constexpr std::size_t kMaxSessionChecks = 32;
// Every node has this check. It fails when the node is down or has left.
inline constexpr std::string_view kNodeCheck = "node";

// SessionBehavior says whether the keys that a session has locked are released or deleted when it ends.
enum class SessionBehavior : std::uint8_t { Release = 1, Delete = 2 };
std::string_view toString(SessionBehavior behavior);

struct SessionSpec {
  std::string name = {};                 // The name is only shown to users.
  NodeId node = {};                      // The session ends when this node is removed. It may be empty.
  std::vector<std::string> checks = {};  // The session ends when one of these checks of `node` fails.
  Duration ttl{};  // The session expires this long after its last renewal. 0 means never.
  // After the session has lost a lock without releasing it, no other session gets that lock for `lockDelay`.
  Duration lockDelay = std::chrono::seconds(15);
  SessionBehavior behavior = SessionBehavior::Release;
  std::string consulTtl = {};  // This is the TTL as a Consul client wrote it. `ttl` is twice as long.

  // Returns how long a holder of the session's locks may keep running after the last renewal.
  Duration lease() const { return ttl + lockDelay; }

  friend bool operator==(const SessionSpec&, const SessionSpec&) = default;
};

struct Session {
  SessionSpec spec;
  LogIndex created;
};
using Sessions = PersistentMap<Session>;  // The key is sessionId().

// Adds the session to ClusterState::sessionsByCheck.
void indexChecks(ClusterState& state, const std::string& id, const SessionSpec& spec);

// Returns the UUID of the session that was created at the index `created`.
std::string sessionId(HashSeed seed, LogIndex created);

// CreateSession creates a session. Its id is sessionId() of Outcome::index.
struct CreateSession {
  static constexpr std::string_view name = "create_session";
  static constexpr std::uint32_t since = 1;
  SessionSpec spec;
};

enum class SessionEnd : std::uint8_t {
  Expired = 1,      // The session was not renewed in time.
  CheckFailed = 2,  // A check that it depends on has failed.
  Deleted = 3,      // A client has deleted it.
  NodeRemoved = 4,
  Restored = 5,  // It was restored from a backup, and its locks may have changed hands since.
};
std::string_view toString(SessionEnd reason);
constexpr FeatureLevel sinceLevel(SessionEnd reason) { return reason == SessionEnd::Restored ? 2 : 0; }

// EndSession ends a session, and releases or deletes its keys in the same step. When a check fails, apply
// does the same through failedCheck() (apply_locks.hpp), without a separate command.
struct EndSession {
  static constexpr std::string_view name = "end_session";
  static constexpr std::uint32_t since = 1;
  std::string session;
  SessionEnd reason = SessionEnd::Deleted;
};

Outcome applyBody(ApplyStep& step, const CreateSession& command);
Outcome applyBody(ApplyStep& step, const EndSession& command);

auto tableOf(fields::Type<SessionSpec>)
    -> fields::Table<fields::Data<1, &SessionSpec::name>, fields::Data<2, &SessionSpec::node>,
                     fields::Varint<3, &SessionSpec::ttl>, fields::Varint<4, &SessionSpec::lockDelay>,
                     fields::Word<5, &SessionSpec::behavior>, fields::Message<6, &SessionSpec::checks>,
                     fields::Data<7, &SessionSpec::consulTtl>>;
auto tableOf(fields::Type<Session>)
    -> fields::Table<fields::Message<2, &Session::spec>, fields::Varint<3, &Session::created>>;
auto tableOf(fields::Type<CreateSession>) -> fields::Table<fields::Message<1, &CreateSession::spec>>;
auto tableOf(fields::Type<EndSession>)
    -> fields::Table<fields::Data<1, &EndSession::session>, fields::Word<2, &EndSession::reason>>;

}  // namespace clusterkit
