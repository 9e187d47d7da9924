// What probes carry besides the question who lives. The leader tells its time and what it knows of the nodes; an answer
// has the node's clock, the state of its disk, and whether its requests complete. Everything [loop].
#pragma once

#include <functional>
#include <map>
#include <set>

#include "cluster/replication/coordinator.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

class ProbePayload {
 public:
  using Listener = std::function<void(const NodeConditions& news)>;
  using HeldBack = std::function<std::vector<HeldNode>()>;

  // `heldBack` is asked while this node leads.
  ProbePayload(EventLoop& loop, Coordinator& coordinator, HeldBack heldBack);
  ProbePayload(const ProbePayload&) = delete;
  ProbePayload& operator=(const ProbePayload&) = delete;

  // Hears of every change, whoever leads.
  void onNews(Listener listener) { listener_ = std::move(listener); }
  // The members without this node.
  void setOthers(std::vector<MemberId> others);

  // The leader's side.
  Probe question(MemberId to, std::uint64_t sequence);
  void answered(MemberId from, const ProbeAnswer& answer);
  // `then` runs once this node knows the time: at once, or after the others have told theirs. Those that do not are
  // waited for no longer than kClockWait.
  void agreeOnTime(Task then);
  void leaveOffice();
  bool hasFullDisk(MemberId member) const { return fullDisks_.contains(member); }
  // Puts together what there is to tell, now and then; called often.
  void lookAround();

  // Every node's side.
  ProbeAnswer answerTo(const Probe& probe) const;
  void heard(const Probe& probe);

  Now now() const { return {loop_.now(), loop_.wall()}; }

 private:
  static constexpr Duration kClockWait = std::chrono::milliseconds(200);

  void goOn();
  void refresh();
  void addServingNews(NodeConditions& news) const;
  void take(NodeConditions news);

  EventLoop& loop_;
  Coordinator& coordinator_;
  const HeldBack heldBack_;
  Listener listener_;
  std::vector<MemberId> others_;
  std::set<MemberId> fullDisks_;
  std::map<MemberId, ProbeAnswer>
      troubled_;  // the last answers of nodes that are stalled or have a slow disk
  NodeConditions news_;
  MonotonicTime refreshedAt_{};
  std::uint64_t lastQuestion_;
  Task waiting_;  // for the time
  LoopTimer waitEnds_;
};

}  // namespace clusterkit
