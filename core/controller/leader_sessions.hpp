// The leader's part in sessions.
#pragma once

#include <string>

#include "cluster/replication/coordinator.hpp"
#include "controller/leader_gate.hpp"
#include "controller/leases/expiry_proposer.hpp"
#include "controller/leases/session_keeper.hpp"

namespace clusterkit {

// LeaderSessions renews sessions, ends those that have expired, and ends the wait for locks after a restore.
//
// It exists for one term, and must be created after all entries of earlier terms have been applied. While it
// exists, `keeper` counts the TTLs of sessions, starting with a full TTL for each. It runs on the node loop.
// All arguments of the constructor must outlive it.
class LeaderSessions final : private ExpirySource {
 public:
  LeaderSessions(EventLoop& loop, Log& log, Coordinator& coordinator, SessionKeeper& keeper);
  ~LeaderSessions() { keeper_.onStepDown(); }
  LeaderSessions(const LeaderSessions&) = delete;
  LeaderSessions& operator=(const LeaderSessions&) = delete;

  // Adjusts the timer. Call it after each SessionKeeper::onState().
  void onKeeperChanged() { proposer_.schedule(); }
  // Restarts the session's TTL, and responds through `respond` once a majority has confirmed this node's
  // leadership. The response fails with NotLeader if that was not confirmed, and with NotFound if the session
  // has ended meanwhile.
  //
  // Returns a refusal instead, and leaves `respond` alone, if the session does not exist (NotFound) or has
  // expired without its end being committed yet (Unavailable).
  LocalRefusal renew(const RenewSessionDuty& duty, MonotonicTime deadline, DutyAnswer& respond);

 private:
  MonotonicTime nextExpiry() const override { return keeper_.nextExpiry(); }
  void proposeDue(std::size_t maxEnds) override;
  void end(const std::string& id);
  void resumeLocks();

  EventLoop& loop_;
  Log& log_;
  Coordinator& coordinator_;
  SessionKeeper& keeper_;
  ExpiryProposer proposer_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
