// Tells the leader that this node runs again, or has new addresses: until the cluster's record of the node
// carries this run's boot number. It also has node.voter recorded once the feature level allows that, and warns
// while the key has no effect. Everything [loop].
#pragma once

#include "controller/leader_gate.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

class Announcer final : public ClusterObserver {
 public:
  // Registers itself with the coordinator; all outlive it.
  Announcer(EventLoop& loop, Coordinator& coordinator, LeaderGate& gate, Log& log, NodeSpec self);
  Announcer(const Announcer&) = delete;
  Announcer& operator=(const Announcer&) = delete;

  void describe(NodeSpec self);  // for announcements to come

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role role, Term term, MemberId leader) override;
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  void look();
  void answered(const Result<DutyResult>& result);
  const NodeRecord* recordOfThisRun() const;
  bool isVoterKeyUnrecorded() const;
  void watchVoterKey();
  void recordVoterKey();

  EventLoop& loop_;
  Coordinator& coordinator_;
  LeaderGate& gate_;
  Log& log_;
  NodeSpec self_;
  bool asking_ = false;
  bool taken_ = false;  // an announcement of this run, at some time
  LoopTimer retry_;
  bool recordingVoterKey_ = false, warnedOfVoterKey_ = false;
  LoopTimer voterKeyTimer_{loop_, [this] { recordVoterKey(); }};
  Lifetime lifetime_;
};

}  // namespace clusterkit
