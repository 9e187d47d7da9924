// The leader's part in locks.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "cluster/replication/coordinator.hpp"
#include "controller/leader_gate.hpp"
#include "controller/leases/lock_queues.hpp"
#include "controller/leases/session_keeper.hpp"

namespace clusterkit {

// LeaderLocks grants locks: at once to a request that finds them free, and in order to requests that wait.
// Only a request that is willing to wait takes its turn. Any other gets a free lock even if that has a queue.
//
// It exists for one term, and must be created after all entries of earlier terms have been applied. It runs
// on the node loop. All arguments of the constructor must outlive it.
class LeaderLocks {
 public:
  LeaderLocks(EventLoop& loop, Coordinator& coordinator, const SessionKeeper& keeper);
  LeaderLocks(const LeaderLocks&) = delete;
  LeaderLocks& operator=(const LeaderLocks&) = delete;

  // Proposes the request's command, and responds through `respond` with its outcome. A request that joins a
  // queue gets a response with DutyResult::queuedIn.
  //
  // Returns a refusal instead, and leaves `respond` alone, if the command is malformed (Invalid) or a lock
  // cannot be granted now: the state forbids it, it is in a lock delay or in the wait after a restore, too
  // many lock delays are running, it is another session's turn, or another request for it is in progress
  // (Unavailable). After the refusal of a waiter, no grant to that waiter is in progress or follows.
  LocalRefusal acquire(const AcquireLockDuty& duty, MonotonicTime deadline, DutyAnswer& respond);
  void abandon(const AbandonLockDuty& duty, DutyAnswer respond);

  // Call it after each SessionKeeper::onState().
  void onEvents(ClusterObserver::Events events);
  // Follows a holder's release with the next grant, so that a handover takes one commit. A waiter's release
  // takes it out of the queue.
  void onProposed(const Command& command);

 private:
  LocalRefusal takeTurn(const AcquireLockDuty& duty, Command command, MonotonicTime deadline,
                        DutyAnswer& respond);
  std::optional<Outcome> whyNotInTurn(const AcquireLock& lock);
  void propose(CommandBody body, CommandRequest request, MonotonicTime deadline, WriteHandler done);
  void grantNext(const std::string& key, bool followsRelease);
  void grant(const LockQueues::Place& place);
  void visitAt(const std::string& key, MonotonicTime when);
  void visitDue();

  EventLoop& loop_;
  Coordinator& coordinator_;
  const SessionKeeper& keeper_;
  LockQueues queues_;
  // An acquisition of each of these lockName()s, by this session, waits for its outcome.
  std::map<std::string, std::string> proposed_;
  // The queues of these keys may be able to advance at these times. Both containers have the same entries.
  std::map<std::string, MonotonicTime> visitTimes_;
  std::set<std::pair<MonotonicTime, std::string>> visits_;
  LoopTimer timer_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
