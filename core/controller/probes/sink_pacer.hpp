// Keeps rebalances from outrunning the hook sinks.
#pragma once

#include <deque>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "cluster/model/command.hpp"
#include "cluster/quota/event_retention.hpp"
#include "cluster/replication/node_conditions.hpp"
#include "controller/probes/copy_orders.hpp"

namespace clusterkit {

struct SinkPace {
  std::size_t maxMoves = std::numeric_limits<std::size_t>::max();  // This many moves may begin now.
  // This is the working sink on a live node that has the most partition events or pending calls, if any has.
  std::optional<AwaitedSink> behind = {};
  std::optional<AwaitedSink> awaited = {};
  // If `orders` is set, a move waits for its copyingSource(). The pacer's update() changes the object, and
  // raises `ordersVersion` when that may let a move begin.
  std::shared_ptr<const CopyOrders> orders = {};
  std::uint64_t ordersVersion = 0;
};

// SinkPacer follows the sinks of all nodes for one term of a leader, and makes three decisions. Moves begin
// only while every working sink is less than half of `events.retain` behind. A failover cannot wait, so the
// state also keeps partition events until the slowest working sink has them (event_retention.hpp).
//
// With handoff = immediate, a move also waits until the working sinks of its sources have handled their own
// copies of the partition (copy_orders.hpp). A sink has `handoff_timeout` for each copy, counted from the end
// of its previous one.
//
// A program that calls its hooks itself counts as a sink of its node. While it has pending calls, it counts
// as copying every partition of that node. While it is down, it delays no move.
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
  // Returns true while moves or a leaving node wait for copies, or for events that the next update() will
  // read.
  bool awaitsCopies() const { return awaitsCopies_; }
  // Returns the nodes that have open orders, whose next reports may end that wait.
  std::vector<MemberId> copyingNodes() const;
  // Returns the programs of live nodes that are down, or whose last report is not from after `since`.
  std::vector<AwaitedSink> silentPrograms(MonotonicTime since) const;
  // Returns the sinks and programs of live nodes whose hook has thrown or panicked for some partition.
  std::vector<AwaitedSink> failedHooks() const;
  // Returns the command that starts keeping events or lets the state drop some, or nothing if neither is due.
  // `state` must be that of the last update(). A leader that was removed from the cluster gets nothing,
  // because the sinks with `scope = leader` are then missing from the reports.
  std::optional<SetSinkCursor> nextCursor(const ClusterState& state, MemberId leader) const;

 private:
  struct Sink {
    SinkProgress progress;
    MonotonicTime workedAt;  // It last made progress, or had nothing to do, at this time.
    EventSeq order = {};     // This is the first order of its node that it has not handled, or 0.
    MonotonicTime orderSince = {};
    MonotonicTime reportedAt = {};  // A running program last reported to its node at this time.
    std::uint64_t fewestCalls = 0;  // This is the lowest number of pending calls since there were none.

    bool isStalled(MonotonicTime now) const;
    void followCopies(EventSeq handled, EventSeq nextOrder, MonotonicTime now);
  };
  struct Node {
    std::vector<Sink> sinks;
    bool live = true;
    bool drained = false;
    std::optional<AwaitedSink> copier;  // This sink keeps the most orders of the node open.
  };

  void followNodes(const ClusterState& state, MonotonicTime now);
  void followEvents(const ClusterState& state);
  void followSinks(const ClusterState& state, MonotonicTime now);
  void awaitCopies(const ClusterState& state, Duration timeout, MonotonicTime now);
  void findCopier(MemberId member, Node& node, Duration timeout, MonotonicTime now);
  std::uint64_t backlogAfter(EventSeq delivered) const;

  std::map<MemberId, Node> nodes_;
  // These are the partition events up to `newest_` that the state keeps, in ascending order.
  std::deque<EventSeq> partitionEvents_;
  EventSeq oldest_, newest_;
  EventSeq slowest_;  // No working sink needs a partition event up to this one.
  bool hasSeenSink_ = false;
  bool awaitsDrainedNode_ = false;
  bool awaitsCopies_ = false;
  std::shared_ptr<CopyOrders> orders_ = std::make_shared<CopyOrders>();
  std::uint64_t ordersVersion_ = 0;
  SinkPace pace_;
};

}  // namespace clusterkit
