// Decides which call of the copy and drop hooks comes next.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "application/due_call.hpp"
#include "cluster/model/command.hpp"
#include "events/sink_rules.hpp"

namespace clusterkit {

// Clients and proxies with a slightly older map may still read a released partition for this long.
inline constexpr Duration kDropDelay = std::chrono::seconds(5);

// HookCall is one attempt.
struct HookCall {
  PartitionId partition;
  CallAction action = CallAction::Copy;
  LogIndex order;
  MemberId source;  // It is 0 for a drop.
  std::uint32_t attempt = 1;
};

// CallSchedule follows the partition map of one node. It is pure and not thread-safe: the caller passes the
// state, which must contain the node, and the time.
//
// A call begins only if the newest state still asks for it. Calls for one partition never overlap. A call
// that fails is repeated with a backoff for as long as it is due, and other partitions go first meanwhile.
class CallSchedule {
 public:
  CallSchedule(MemberId self, DeliveryRules rules) : self_(self), rules_(std::move(rules)) {}

  // Forgets everything but the running calls. The next update() begins to look at all partitions.
  void reset(LogIndex droppedUpTo);
  // Looks at a bounded number of the partitions that have changed. Call it again soon unless isCurrent().
  void update(const ClusterState& state, MonotonicTime now);
  bool isCurrent() const { return seen_ && unseen_.empty() && unscanned_ == 0; }

  // Returns a call that may begin now, and counts it as running until finish().
  std::optional<HookCall> next(const ClusterState& state, MonotonicTime now);
  // `error` is empty after a success. A repeat waits for at least `retryAfter`.
  void finish(const HookCall& call, const std::string& error, Duration retryAfter, MonotonicTime now);
  // Returns when next() may have a call, or MonotonicTime::max().
  MonotonicTime nextWake() const { return queue_.empty() ? MonotonicTime::max() : queue_.begin()->first; }

  // Returns finished copies, as many as fit into one report, until the state no longer waits for them.
  std::vector<ReadyCopy> finishedCopies() const;
  // All partitions that were released up to this index have been dropped.
  LogIndex droppedUpTo() const { return droppedUpTo_; }
  std::size_t pending() const { return work_.size() - copied_.size(); }

  struct Failing {
    std::uint32_t attempts = 0;
    std::string error;
  };
  // Describes the pending call that has failed most often.
  Failing worst() const;

 private:
  struct Work {
    DueCall due;
    Owners unread;  // These sources have not been copied yet.
    MonotonicTime notBefore;
    Failing failing = {};
  };

  void refresh(const ClusterState& state, PartitionId partition, MonotonicTime now);
  void forget(PartitionId partition);

  MemberId self_;
  DeliveryRules rules_;
  std::map<PartitionId, Work> work_;
  std::set<std::pair<MonotonicTime, PartitionId>> queue_;  // This has the work that only waits for its turn.
  std::set<PartitionId> running_, copied_, toDrop_;
  std::map<PartitionId, LogIndex> dropped_;  // These releases are done, and later than droppedUpTo_.
  LogIndex droppedUpTo_;
  std::optional<LogIndex> seen_;  // The changes up to this index are handled, or among the next two members.
  std::vector<PartitionId> unseen_;
  std::uint32_t unscanned_ = 0;  // The partitions below this number have yet to be looked at.
};

}  // namespace clusterkit
