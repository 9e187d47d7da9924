// The order in which sessions wait for locks. It exists only in the leader's memory, and is pure: the time is
// an argument.
//
// A place in a queue belongs to a session, and outlasts the single requests of its client. Only a place with
// a waiting request can get the lock, so a client that has stopped asking never does. A place without one
// holds up those behind it for at most kTurnGrace after its last request, and is then lost if its turn comes.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cluster/model/command.hpp"

namespace clusterkit {

// A client has this long to repeat a request whose wait is over.
inline constexpr Duration kTurnGrace = std::chrono::seconds(1);
// All places together take about this much memory at most, including the values of their requests.
inline constexpr std::size_t kMaxLockQueueBytes = std::size_t{64} << 20;

class LockQueues {
 public:
  struct Request {
    AcquireLock lock;
    std::optional<Idempotency> idempotency = {};
    std::string by = {};
  };
  struct Place {
    std::string session;
    std::uint64_t waiter = 0;  // This identifies the session's last request.
    std::optional<Request> request;
    MonotonicTime waitsUntil;
    MonotonicTime keptUntil;

    bool waits(MonotonicTime now) const { return request && now < waitsUntil; }
  };

  // Puts the session at the end of the lock's queue, or replaces the request in its place. Returns false if
  // there is no room. An earlier request of the session has ended in either case.
  bool enter(Request request, std::uint64_t waiter, MonotonicTime until);
  // Gives the session a place without a request, unless it has one. This is for a client that waits by
  // itself, and tries again when it sees the lock free. Its kTurnGrace begins with its turn.
  void reserve(const std::string& key, const std::string& session);
  // Ends the request `waiter`, and keeps its place until `keptUntil`. Does nothing if a later request has
  // replaced it.
  void pause(const std::string& key, const std::string& session, std::uint64_t waiter,
             MonotonicTime keptUntil);
  // Removes the session from one queue, if it is there.
  void leave(const std::string& key, const std::string& session);
  // Removes the session from all queues, and returns their keys.
  std::vector<std::string> leaveAll(const std::string& session);

  // Returns the place whose turn it is, or null. Call it only when the lock can be granted, because it
  // removes the places that it passes over. Any change invalidates the result.
  const Place* turn(const std::string& key, MonotonicTime now);
  bool hasQueue(const std::string& key) const;

 private:
  using Places = std::map<std::pair<std::string, std::uint64_t>, Place>;  // by key and number

  Place* find(const std::string& key, const std::string& session);
  Place* add(const std::string& key, const std::string& session);
  void dropRequest(Place& place);

  Places places_;
  std::map<std::string, std::map<std::string, Places::iterator>> bySession_;  // by session and key
  std::uint64_t lastNumber_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace clusterkit
