// The leader's part in sessions and locks: it ends what has expired, renews, and gives locks out. Everything [loop].
#pragma once

#include <optional>
#include <string>

#include "cluster/replication/coordinator.hpp"
#include "controller/leader_gate.hpp"
#include "controller/session_keeper.hpp"

namespace clusterkit {

class LeaderSessions {
 public:
  LeaderSessions(EventLoop& loop, Log& log, Coordinator& coordinator);
  ~LeaderSessions();

  void onState(const ClusterState& state, ClusterObserver::Events events);  // on every node
  void takeOffice();  // everything of earlier terms is applied
  void leaveOffice();

  // While this node leads:
  LocalRefusal renew(const RenewSessionDuty& duty, MonotonicTime deadline, DutyAnswer& answer);
  LocalRefusal acquire(const AcquireLockDuty& duty, MonotonicTime deadline, DutyAnswer& answer);

 private:
  std::optional<Outcome> whyNotNow(const CommandBody& wish) const;
  void wake();
  void endExpired();
  void end(const std::string& id);
  void resumeLocks();

  EventLoop& loop_;
  Log& log_;
  Coordinator& coordinator_;
  SessionKeeper keeper_;
  std::uint64_t office_ =
      0;  // odd while this node leads; answers to what an earlier office has asked do not count
  std::size_t ending_ = 0;  // ends under way, of this office
  TimerId waking_;
  MonotonicTime wakesAt_{};
  Lifetime lifetime_;
};

}  // namespace clusterkit
