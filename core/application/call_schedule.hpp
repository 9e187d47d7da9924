// Decides which call of the copy, open and drop hooks comes next.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "application/due_call.hpp"
#include "application/shared_servers.hpp"
#include "cluster/model/command.hpp"
#include "events/sink_rules.hpp"

namespace clusterkit {

// Clients and proxies with a slightly older map may still read a released partition for this long.
inline constexpr Duration kDropDelay = std::chrono::seconds(5);

constexpr std::string_view eventTypeOf(CallAction action) {
  return action == CallAction::Copy ? kCopyCall : action == CallAction::Drop ? kDropCall : kOpenCall;
}

// HookCall is one attempt.
struct HookCall {
  PartitionId partition;
  CallAction action = CallAction::Copy;
  LogIndex order;
  MemberId source;  // Only a copy has one.
  std::uint32_t attempt = 1;
  bool isRecovery = false;
  Epoch epoch = {};  // Only an open has one.
};

// CallSchedule follows the partition map of one node. It is pure and not thread-safe: the caller passes the
// state, which must contain the node, and the time.
//
// A call begins only if the newest state still asks for it. Calls for one partition never overlap. A call
// that fails is repeated with a backoff for as long as it is due, and other partitions go first meanwhile.
// Clients wait for an open, so it goes before other calls, which leave one of the concurrent slots free for
// it.
class CallSchedule {
 public:
  CallSchedule(MemberId self, DeliveryRules rules) : self_(self), rules_(std::move(rules)) {}

  // Forgets everything but the running calls. The next update() begins to look at all partitions.
  void reset(LogIndex droppedUpTo);
  // Looks at a bounded number of the partitions that have changed. Call it again soon unless isCurrent().
  void update(const ClusterState& state, MonotonicTime now);
  bool isCurrent() const { return seen_ && unseen_.empty() && unscanned_ == 0; }

  // Returns why this node must make no calls at all, with the remedy, or an empty string.
  std::string whyBlocked(const ClusterState& state);

  // Returns a call that may begin now, and counts it as running until finish().
  std::optional<HookCall> next(const ClusterState& state, MonotonicTime now);
  // `error` is empty after a success. A repeat waits for at least `retryAfter`.
  void finish(const HookCall& call, const std::string& error, Duration retryAfter, MonotonicTime now);
  // Returns the first time after `now` at which a call's delay ends, or MonotonicTime::max().
  MonotonicTime nextWake(MonotonicTime now = {}) const;

  // Returns finished copies, as many as fit into one report, until the state no longer waits for them.
  std::vector<ReadyCopy> finishedCopies() const;
  // All partitions that were released up to this index have been dropped.
  LogIndex droppedUpTo() const { return droppedUpTo_; }
  std::size_t pending() const { return work_.size() - copied_.size(); }
  // Counts the released partitions that must not be dropped. They are not pending.
  std::size_t kept() const { return kept_.size(); }

  struct Failing {
    std::uint32_t attempts = 0;
    std::string error;
  };
  // Describes the pending call that has failed most often.
  Failing worst() const;
  // Says how often copies have started over because a server failed while they ran. The count ends when all
  // copies are done, or a minute after the last failure if none is due.
  Failing restarts(MonotonicTime now) const;

 private:
  struct Work {
    DueCall due;
    Owners unread;  // These sources have not been copied yet.
    MonotonicTime notBefore;
    Failing failing = {};
    bool hasBegun = false;
  };
  using Queue = std::set<std::pair<MonotonicTime, PartitionId>>;

  void refresh(const ClusterState& state, PartitionId partition, MonotonicTime now);
  std::optional<DueCall> wantedCall(const ClusterState& state, PartitionId partition);
  void countRestart(const ClusterState& state, const Work& work, MonotonicTime now);
  void forget(PartitionId partition);
  void watchAddresses(const ClusterState& state);

  MemberId self_;
  DeliveryRules rules_;
  std::map<PartitionId, Work> work_;
  Queue opens_, others_;  // These have the work that only waits for its turn.
  std::set<PartitionId> running_, copied_, toCopy_, toDrop_, kept_;
  std::map<PartitionId, Epoch> opened_;
  SharedServers shared_;
  Failing restarts_;
  MonotonicTime restartedAt_{};
  bool mayRestart_ = false;                  // A copy has begun since the last restart was counted.
  std::map<PartitionId, LogIndex> dropped_;  // These releases are done, and later than droppedUpTo_.
  LogIndex droppedUpTo_;
  std::optional<LogIndex> seen_;  // The changes up to this index are handled, or among the next two members.
  std::vector<PartitionId> unseen_;
  std::uint32_t unscanned_ = 0;  // The partitions below this number have yet to be looked at.
};

}  // namespace clusterkit
