// Brings the calls of front ends to the node loop, from any thread. Their callbacks run on the node loop.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "cluster/codec/event_lines.hpp"
#include "cluster/replication/value_history.hpp"
#include "controller/leader_gate.hpp"
#include "facade/cluster.hpp"
#include "facade/local_node.hpp"
#include "runtime/metrics.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

class NodeApi final : public facade::StateReader,
                      public facade::Proposer,
                      public facade::LeaderRequests,
                      public ClusterObserver {
 public:
  // Registers itself with the coordinator; everything given outlives this object.
  NodeApi(EventLoop& loop, Coordinator& coordinator, LeaderGate& gate, MetricsSink& metrics,
          EventLines& lines, NodeId self, const facade::LocalNode& local);
  NodeApi(const NodeApi&) = delete;
  NodeApi& operator=(const NodeApi&) = delete;

  void answerWaiting();  // [loop] this node will apply nothing more

  Published<ClusterState>::Reading state() const override { return coordinator_.state(); }
  std::shared_ptr<const Membership> membership() const override { return coordinator_.membership(); }
  std::optional<std::uint64_t> stateHashAt(LogIndex index) const override {
    return coordinator_.stateHashAt(index);
  }

  EventLines& eventLines() override { return lines_; }
  ValueHistory& valueHistory() override { return valueHistory_; }
  void onChanges(const void* owner, std::function<void()> notice) override;

  void propose(CommandBody body, facade::WriteOptions options, facade::Callback<Outcome> done) override;
  void readBarrier(MonotonicTime deadline, facade::Callback<LogIndex> done) override;
  void ask(Duty duty, MonotonicTime deadline, facade::Callback<DutyResult> done) override;

  void onState(const ClusterState& state, Events events) override;
  // Long polls for the map also show the roles, which change without an event.
  void onRole(Role, Term, MemberId) override { notifyListeners(); }
  void onMembers(std::span<const Member>, LogIndex) override { notifyListeners(); }

 private:
  struct Waiting {
    explicit Waiting(Task then) : ready(std::move(then)) {}
    Task ready;
    std::optional<LoopTimer> deadline;
  };
  using WaitList = std::multimap<LogIndex, Waiting>;

  // Runs `ready` once this node has applied `index`, or when the time is over: then the change is true, only
  // not here yet.
  void whenApplied(LogIndex index, MonotonicTime deadline, Task ready);
  void observe(Timing& timing, MonotonicTime since);
  std::optional<facade::Failure> whyNoService() const;
  void renewMark();
  void notifyListeners() const;
  void release(WaitList::iterator waiting);

  EventLoop& loop_;
  Coordinator& coordinator_;
  LeaderGate& gate_;
  Timing &writeSeconds_, &readSeconds_;
  EventLines& lines_;
  const NodeId self_;
  const facade::LocalNode& local_;
  ValueHistory valueHistory_;
  bool renewsMark_ = false;  // A renewal of the watch mark is in progress.
  WaitList waiting_;
  std::map<const void*, std::function<void()>> listeners_;
  EventSeq nextEvent_;  // of the previous publication
  Lifetime lifetime_;
};

}  // namespace clusterkit
