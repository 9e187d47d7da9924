// The clock over sessions. On the leader: when each one ends unless it is renewed. On every node: which locks nobody
// gets yet, because the session that held them has just ended; so a new leader knows it, too.
//
// Pure. Only the monotonic clock decides, and a session or a lock delay may last longer after a change of leader, never
// shorter.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <queue>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/lease_table.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

// So many lock delays may run before further locks are refused: of those up to kShortLockDelay, and of longer ones. The two
// count apart, so that days of long ones keep no usual session from its locks.
inline constexpr std::size_t kMaxLockDelays = 100'000;
inline constexpr Duration kShortLockDelay = std::chrono::minutes(1);

class SessionKeeper {
 public:
  using Events = std::span<const std::shared_ptr<const ClusterEvent>>;

  // After every applied batch, and after a snapshot, whose events are in the state.
  void onState(const ClusterState& state, Events events, MonotonicTime now);
  // Every session has its whole time again.
  void onBecomeLeader(const ClusterState& state, MonotonicTime now);
  void onStepDown();

  // False: its end is under way, or there is no such session.
  bool renew(const ClusterState& state, const std::string& id, MonotonicTime now);
  // An index at or after the last change of this session or its locks. A node that has applied it can describe the
  // session, however far behind it is otherwise.
  LogIndex changedAt(const std::string& id) const;
  // Sessions whose time is up, each once. From now on they are not renewed any more.
  std::vector<std::string> takeExpired(MonotonicTime now, std::size_t most);
  // Its end was not committed, or nobody knows: it is to be proposed again.
  void stillThere(const std::string& id, MonotonicTime again) { leases_.set(id, again); }
  MonotonicTime nextExpiry() const { return std::min(leases_.nextExpiry(), resumesAt_); }

  // How long nobody gets any lock yet, after a restore; 0: that is over.
  Duration lockWait(MonotonicTime now) const { return std::max(Duration{}, waitsUntil_ - now); }
  // That wait is over, and the cluster is to be told; true once.
  bool takeResumption(MonotonicTime now);
  void resumeAgain(MonotonicTime at) { resumesAt_ = at; }

  // How long nobody gets this lock yet; 0: it may be had.
  Duration delayOf(LockSpace space, std::string_view key, MonotonicTime now) const;
  // Whether a session with this lock delay may take a further lock. Those that are held get their delays in any case.
  bool hasRoomForDelay(Duration lockDelay, MonotonicTime now) const;

 private:
  // Locks by a keyed hash of their names: about 60 bytes each, however long the key is.
  struct Delays {
    std::unordered_map<std::uint64_t, MonotonicTime> ends;
    // An item is stale if `ends` has another time or none.
    using End = std::pair<MonotonicTime, std::uint64_t>;
    std::priority_queue<End, std::vector<End>, std::greater<>> byEnd;

    bool oneIsOver(MonotonicTime now) const { return !byEnd.empty() && byEnd.top().first <= now; }
    void dropExpired(MonotonicTime now);
  };

  // A change of a delay that is not in Delays yet. One command can release 100,000 locks, and indexing them all at once
  // would hold up the node loop. So each state indexes a slice, and queries also look at the rest.
  struct PendingDelay {
    std::uint64_t lock;
    MonotonicTime start;
    Duration length;  // 0: the lock has no delay any more
  };

  void setDelay(const SessionChange& change, MonotonicTime now);
  void indexPendingDelays(MonotonicTime now);
  void take(const ClusterState& state, const SessionChange& change, MonotonicTime now);
  void catchUp(const ClusterState& state, MonotonicTime now);
  void countFrom(const std::string& id, const Session& session, MonotonicTime now);

  bool leads_ = false;
  LeaseTable leases_;  // by session, on the leader
  Delays shortDelays_, longDelays_;
  std::deque<PendingDelay> pending_;                     // oldest first
  std::unordered_map<std::string, LogIndex> changedAt_;  // by session, since the last snapshot was loaded
  LogIndex snapshotIndex_;
  HashSeed seed_;
  EventSeq nextEvent_;
  MonotonicTime waitsUntil_ = {}, resumesAt_ = MonotonicTime::max();  // on the leader
};

}  // namespace clusterkit
