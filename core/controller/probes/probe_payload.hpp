// What probes and their responses carry besides liveness.
#pragma once

#include <functional>
#include <map>
#include <set>

#include "cluster/replication/coordinator.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

// ProbePayload builds and reads the contents of probes. A probe carries the cluster's time and the leader's
// view of the nodes (NodeConditions). A response carries the node's clock, the state of its disk, whether
// its requests complete, and the progress of its hook sinks.
//
// Every node has one. It runs on the node loop. The loop and the coordinator must outlive it.
class ProbePayload {
 public:
  using Listener = std::function<void(const NodeConditions& conditions)>;
  using AddDecisions = std::function<void(NodeConditions& conditions)>;
  using SinkReader = std::function<std::vector<SinkProgress>()>;

  // `addDecisions` fills in what the controller holds back. It is called only while this node leads.
  ProbePayload(EventLoop& loop, Coordinator& coordinator, AddDecisions addDecisions);
  ProbePayload(const ProbePayload&) = delete;
  ProbePayload& operator=(const ProbePayload&) = delete;

  // Sets the listener for changes of the node conditions. It is called on the leader and on followers.
  void onNews(Listener listener) { listener_ = std::move(listener); }
  // Sets the source of this node's sink progress. Without one, the node has no sinks.
  void readSinksFrom(SinkReader sinks) { sinks_ = std::move(sinks); }
  std::vector<SinkProgress> ownSinks() const { return sinks_ ? sinks_() : std::vector<SinkProgress>(); }
  // Sets the function that says whether this node cannot renew its primary lease.
  void readLagFrom(std::function<bool()> lags) { lags_ = std::move(lags); }
  // Sets the members other than this node, and forgets what former members have reported.
  void setOthers(std::vector<MemberId> others);

  // On the leader: builds a probe, and records when it was sent.
  Probe question(MemberId to, std::uint64_t sequence);
  // On the leader: sends every other member a probe that the failure detector ignores. It may be lost.
  void probeAll(Duration timeout);
  // On the leader: sends such a probe to one other member.
  void probeOne(MemberId member, Duration timeout);
  // On the leader: records a node's response to a probe.
  void answered(MemberId from, const ProbeAnswer& response);
  // On the leader: calls `then` once this node knows the cluster's time, inside this call if it already does.
  // Otherwise it probes the other members, and trusts its own clock if that has not settled the time after
  // kClockWait.
  void agreeOnTime(Task then);
  // Drops a pending agreeOnTime() without calling it, and forgets the reported disk and serving problems.
  void leaveOffice();
  // On the leader, these two return the last known state of a member's disk, or that of its own.
  bool hasFullDisk(MemberId member) const;
  Duration diskDelayOf(MemberId member) const;
  // On the leader: rebuilds the node conditions if they are at least 500 ms old. It is cheap to call often.
  void lookAround();

  // On any node: builds this node's response to a probe.
  ProbeAnswer answerTo(const Probe& probe) const;
  // On a follower: adopts the time and the node conditions of a probe. A probe without a time is ignored, and
  // so is every probe while this node leads.
  void heard(const Probe& probe);

  Now now() const { return {loop_.now(), loop_.wall()}; }

 private:
  static constexpr Duration kClockWait = std::chrono::milliseconds(200);

  void goOn();
  void refresh();
  void addServingProblems(NodeConditions& conditions) const;
  void take(NodeConditions conditions);

  EventLoop& loop_;
  Coordinator& coordinator_;
  const AddDecisions addDecisions_;
  SinkReader sinks_;
  std::function<bool()> lags_;
  Listener listener_;
  std::vector<MemberId> others_;
  std::set<MemberId> fullDisks_;
  // These are the last responses of the nodes that are stalled or have a slow disk.
  std::map<MemberId, ProbeAnswer> troubled_;
  NodeConditions conditions_;
  MonotonicTime refreshedAt_{};
  std::uint64_t lastProbe_;
  // This is the callback of agreeOnTime(), and is empty unless that is waiting.
  Task waiting_;
  LoopTimer waitEnds_;
};

}  // namespace clusterkit
