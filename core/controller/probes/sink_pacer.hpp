// Keeps rebalances from outrunning the hook sinks.
#pragma once

#include <chrono>
#include <deque>
#include <limits>
#include <map>
#include <optional>
#include <vector>

#include "cluster/model/command.hpp"
#include "cluster/quota/event_retention.hpp"
#include "cluster/replication/node_conditions.hpp"

namespace clusterkit {

// A sink that is behind stops counting as working when it has delivered nothing for this long, or for two of
// its delivery timeouts if that is longer.
inline constexpr Duration kSinkStallTimeout = std::chrono::minutes(1);

struct SinkPace {
  std::size_t maxMoves = std::numeric_limits<std::size_t>::max();  // This many moves may begin now.
  bool behind = false;  // A working sink on a live node has partition events to deliver.
  std::optional<AwaitedSink> awaited = {};
};

// SinkPacer follows the sinks of all nodes for one term of a leader, and makes two decisions. Moves begin
// only while every working sink is less than half of `events.retain` behind. A failover cannot wait, so the
// state also keeps partition events until the slowest working sink has them (event_retention.hpp).
//
// Only partition events count as backlog, so that client writes cannot starve a rebalance. A node that has
// not reported yet counts as a sink that makes no progress. A node that is down delays no move, but its
// events are kept until its sinks count as stalled, which covers a restart.
//
// It is pure: the caller passes the time. It is not thread-safe.
class SinkPacer {
 public:
  // Replaces what is known about the sinks of `node`.
  void onReport(MemberId node, const std::vector<SinkProgress>& sinks, MonotonicTime now);
  // Decides for the newest state. States may be skipped. It costs one step per sink and per new event.
  void update(const ClusterState& state, MonotonicTime now);

  const SinkPace& pace() const { return pace_; }
  // Returns true while a working sink on a drained node is behind. The failure detector does not probe such a
  // node, so the caller must, or the sink would count as stalled.
  bool awaitsDrainedNode() const { return awaitsDrainedNode_; }
  // Returns the command that starts keeping events or lets the state drop some, or nothing if neither is due.
  // `state` must be that of the last update(). A leader that was removed from the cluster gets nothing,
  // because the sinks with `scope = leader` are then missing from the reports.
  std::optional<SetSinkCursor> nextCursor(const ClusterState& state, MemberId leader) const;

 private:
  struct Sink {
    SinkProgress progress;
    MonotonicTime workedAt;  // It last made progress, or had nothing to do, at this time.
  };
  struct Node {
    std::vector<Sink> sinks;
    bool live = true;
    bool drained = false;
  };

  void followNodes(const ClusterState& state, MonotonicTime now);
  void followEvents(const ClusterState& state);
  std::uint64_t backlogAfter(EventSeq delivered) const;

  std::map<MemberId, Node> nodes_;
  // These are the partition events up to `newest_` that the state keeps, in ascending order.
  std::deque<EventSeq> partitionEvents_;
  EventSeq newest_;
  EventSeq slowest_;  // No working sink needs a partition event up to this one.
  bool hasSeenSink_ = false;
  bool awaitsDrainedNode_ = false;
  SinkPace pace_;
};

}  // namespace clusterkit
