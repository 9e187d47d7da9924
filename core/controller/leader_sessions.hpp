// The leader's part in sessions and locks: it ends what has expired, renews, and gives locks out. Everything [loop].
#pragma once

#include <optional>
#include <string>

#include "cluster/replication/coordinator.hpp"
#include "controller/leader_gate.hpp"
#include "controller/leases/expiry_proposer.hpp"
#include "controller/leases/session_keeper.hpp"

namespace clusterkit {

class LeaderSessions final : private ExpirySource {
 public:
  LeaderSessions(EventLoop& loop, Log& log, Coordinator& coordinator, SessionKeeper& keeper);
  ~LeaderSessions() { keeper_.onStepDown(); }
  LeaderSessions(const LeaderSessions&) = delete;
  LeaderSessions& operator=(const LeaderSessions&) = delete;

  void onKeeperChanged() { proposer_.schedule(); }
  LocalRefusal renew(const RenewSessionDuty& duty, MonotonicTime deadline, DutyAnswer& answer);
  LocalRefusal acquire(const AcquireLockDuty& duty, MonotonicTime deadline, DutyAnswer& answer);

 private:
  std::optional<Outcome> whyNotNow(const CommandBody& body) const;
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
