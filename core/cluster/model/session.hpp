// Sessions: a program that renews its session lives. The locks that a session holds (lock.hpp) end with it.
//
// Renewals are not replicated: the leader counts the time (controller/leases) and commits the end.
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
// Every node has this check. It fails when the node is down, or has left.
inline constexpr std::string_view kNodeCheck = "node";

// What becomes of its keys when a session ends: nobody holds them any more, or they are deleted.
enum class SessionBehavior : std::uint8_t { Release = 1, Delete = 2 };
std::string_view toString(SessionBehavior behavior);

struct SessionSpec {
  std::string name = {};                          // for people
  NodeId node = {};                               // the session ends when this node is removed; empty: none
  std::vector<std::string> checks = {};           // on `node`: it ends when one of them fails
  Duration ttl{};                                 // since the last renewal; 0: no limit
  Duration lockDelay = std::chrono::seconds(15);  // nobody gets its keys for so long after its end
  SessionBehavior behavior = SessionBehavior::Release;
  std::string consulTtl = {};  // as a client of Consul has written it; `ttl` is twice as long

  // After its last renewal, a holder of its locks may run for so long.
  Duration lease() const { return ttl + lockDelay; }

  friend bool operator==(const SessionSpec&, const SessionSpec&) = default;
};

struct Session {
  SessionSpec spec;
  LogIndex created;
};
using Sessions = PersistentMap<Session>;  // by sessionId()

// Adds it to ClusterState::sessionsByCheck.
void indexChecks(ClusterState& state, const std::string& id, const SessionSpec& spec);

// A UUID for the session that was created at this index.
std::string sessionId(HashSeed seed, LogIndex created);

// Its id follows from Outcome::index.
struct CreateSession {
  static constexpr std::string_view name = "create_session";
  static constexpr std::uint32_t since = 1;
  SessionSpec spec;
};

enum class SessionEnd : std::uint8_t {
  Expired = 1,      // not renewed in time
  CheckFailed = 2,  // a check that it depends on
  Deleted = 3,      // by hand
  NodeRemoved = 4,
  Restored = 5,  // it held a lock in a backup, which may have passed on since
};
std::string_view toString(SessionEnd reason);
constexpr FeatureLevel sinceLevel(SessionEnd reason) { return reason == SessionEnd::Restored ? 2 : 0; }

// In the same step its keys are released or deleted. When a check fails, apply does the same by failedCheck()
// (apply_locks.hpp), without a command of its own.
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
