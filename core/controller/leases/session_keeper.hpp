// The TTLs of sessions, and the delays of locks.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <queue>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/lease_table.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {

// Further locks are refused while this many lock delays are running. Delays up to kShortLockDelay and longer
// ones are counted separately, so that delays of days cannot keep ordinary sessions from their locks.
inline constexpr std::size_t kMaxLockDelays = 100'000;
inline constexpr Duration kShortLockDelay = std::chrono::minutes(1);

// On the leader, SessionKeeper knows when each session expires unless it is renewed. On every node, it knows
// which locks are in a lock delay because their holder has just lost them, so a new leader knows the delays
// too.
//
// It is pure: the caller passes the monotonic time. After a change of leader, a session or a lock delay may
// last longer, but never shorter. It is not thread-safe.
class SessionKeeper {
 public:
  using Events = std::span<const std::shared_ptr<const ClusterEvent>>;

  // `startedAt` is when this process started, by its own clock. Replaying the log does not revive a delay
  // that had ended by then, once a leader's timestamp confirms that.
  explicit SessionKeeper(WallTime startedAt = {}) : startedAt_(startedAt) {}

  // Updates sessions and lock delays. Call it after every applied batch of entries. After a snapshot, call it
  // without events: it then reads them from `state`.
  void onState(const ClusterState& state, Events events, MonotonicTime now);
  // Gives every session its full TTL, and starts the wait for locks if the cluster has been restored.
  void onBecomeLeader(const ClusterState& state, MonotonicTime now);
  // Forgets the deadlines of sessions. Lock delays continue.
  void onStepDown();

  // Restarts a session's TTL. Returns false if there is no such session, or if takeExpired() has returned it.
  bool renew(const ClusterState& state, const std::string& id, MonotonicTime now);
  // Returns an index at or after the last change of this session or its locks. A node that has applied this
  // index can describe the session, even if it lags otherwise.
  LogIndex changedAt(const std::string& id) const;
  // Returns up to `most` expired sessions, each only once. They can no longer be renewed.
  std::vector<std::string> takeExpired(MonotonicTime now, std::size_t most);
  // Makes takeExpired() return the session once more at `again`, because its end may not have been committed.
  // Does nothing if the session has ended meanwhile.
  void stillThere(const std::string& id, MonotonicTime again) { leases_.retryEnd(id, again); }
  // Returns when takeExpired() or takeResumption() next has a result, or MonotonicTime::max() for never.
  MonotonicTime nextExpiry() const { return std::min(leases_.nextExpiry(), resumesAt_); }

  // Returns how much longer all locks stay unavailable after a restore, or 0 if they are available.
  Duration lockWait(MonotonicTime now) const { return std::max(Duration{}, waitsUntil_ - now); }
  // Returns true, once, when the wait after a restore is over. The caller then proposes ResumeLocks.
  bool takeResumption(MonotonicTime now);
  // Makes takeResumption() return true once more at `at`, because ResumeLocks may not have been committed.
  void resumeAgain(MonotonicTime at) { resumesAt_ = at; }

  // Returns the remaining lock delay of a lock, or 0 if it has none. The delay protects the former holder, so
  // it does not apply if `session` is that holder.
  Duration delayOf(LockSpace space, std::string_view key, MonotonicTime now,
                   std::string_view session = {}) const;
  // Returns true if a session with this lock delay may acquire another lock. Locks that are already held get
  // their delays regardless of the limit.
  bool hasRoomForDelay(Duration lockDelay, MonotonicTime now) const;

 private:
  // Running lock delays. A lock is identified by a keyed hash of its name, so each takes about 70 bytes
  // however long its key is.
  struct Delays {
    struct Delay {
      MonotonicTime end;
      std::uint64_t holder;  // This is the hash of the session that has lost the lock.
    };
    std::unordered_map<std::uint64_t, Delay> ends;
    // An entry of `byEnd` is stale if `ends` has another time for its lock, or none.
    using End = std::pair<MonotonicTime, std::uint64_t>;
    std::priority_queue<End, std::vector<End>, std::greater<>> byEnd;

    bool oneIsOver(MonotonicTime now) const { return !byEnd.empty() && byEnd.top().first <= now; }
    void dropExpired(MonotonicTime now);
  };

  // A change of a lock delay that is not in Delays yet. One command can release 100,000 locks, and indexing
  // them all at once would hold up the node loop. So each onState() indexes a slice, and queries also search
  // the rest.
  struct PendingDelay {
    std::uint64_t lock;
    MonotonicTime start;
    // A length of 0 removes the lock's delay.
    Duration length;
    std::uint64_t holder = 0;
  };

  std::uint64_t hashOf(LockSpace space, std::string_view key) const;
  void setDelay(const SessionChange& change, MonotonicTime now);
  void noteReplayed(const SessionChange& change, WallTime stamp);
  void endReplayedDelays(WallTime lastStamp, MonotonicTime now);
  void indexPendingDelays(MonotonicTime now);
  void take(const ClusterState& state, const SessionChange& change, MonotonicTime now);
  void catchUp(const ClusterState& state, MonotonicTime now);
  void countFrom(const std::string& id, const Session& session, MonotonicTime now);

  WallTime startedAt_;
  // These delays ended before `startedAt_`, and wait for that confirmation. Both have the same entries.
  std::unordered_map<std::uint64_t, WallTime> replayedEnds_;
  std::set<std::pair<WallTime, std::uint64_t>> replayedByEnd_;
  bool leads_ = false;
  // The table has the sessions with a TTL, by id. It is empty unless this node leads.
  LeaseTable leases_;
  Delays shortDelays_, longDelays_;
  // The oldest change comes first.
  std::deque<PendingDelay> pending_;
  // This has the index of each session's last change since a snapshot was loaded. For other sessions,
  // `snapshotIndex_` applies.
  std::unordered_map<std::string, LogIndex> changedAt_;
  LogIndex snapshotIndex_;
  HashSeed seed_;
  // This is the first event that onState() has not seen.
  EventSeq nextEvent_;
  // On the leader of a restored cluster, no lock is granted before `waitsUntil_`, and ResumeLocks is due at
  // `resumesAt_`.
  MonotonicTime waitsUntil_ = {}, resumesAt_ = MonotonicTime::max();
};

}  // namespace clusterkit
