// The duties of the leader in one object: says who is alive, promotes and moves partitions, keeps the voters
// in order.
//
// Pure. The daemon feeds it (states, answers, outcomes, time) and does what it asks (messages, proposals,
// membership changes); it does nothing by itself and nothing while it does not lead. All calls come from one
// thread.
//
// Wiring, in this order: onBecomeLeader once the first entry of the own term is applied; then onState after
// every applied batch, onConsensus when members or progress change, the answers as they come, onTick at
// Actions::nextWake or more often. Every call that can lead to something to do is followed by onTick. Every
// proposal and every voter change is answered exactly once by onProposalDone and onVoterChangeDone, if
// possible after the state it led to.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cluster/model/command.hpp"
#include "cluster/model/state.hpp"
#include "cluster/replication/clock_steps.hpp"
#include "cluster/replication/cluster_clock.hpp"
#include "cluster/replication/node_conditions.hpp"
#include "clusterkit/types.hpp"
#include "controller/level_rise.hpp"
#include "controller/liveness/failure_detector.hpp"
#include "controller/liveness/flap_damping.hpp"
#include "controller/liveness/lease_watch.hpp"
#include "controller/members/dead_nodes.hpp"
#include "controller/members/operator_guards.hpp"
#include "controller/rebalancer.hpp"
#include "controller/settle_timer.hpp"

namespace clusterkit {

enum class HealthChecks : std::uint8_t { Enabled, Disabled };

struct ControllerOptions {
  HealthChecks healthChecks = HealthChecks::Enabled;
  FailureDetectorOptions health;
  FlapDampingOptions damping;
  RebalancePolicy rebalance;                               // until the state has one
  Duration finishUpgradeAfter = std::chrono::minutes(10);  // the last node was upgraded
};

using ProposalId = Number<struct ProposalTag>;
struct Proposal {
  ProposalId id;
  CommandBody body;
};

// Refused: definitely not applied, for whatever reason. Unknown: perhaps.
enum class ProposalResult : std::uint8_t { Applied, Refused, Unknown };

struct Actions {
  std::vector<SendProbe> probes;
  std::vector<AskIndirect> inquiries;
  std::vector<LinkChange> links;   // to be logged; they change nothing
  std::vector<MemberId> heldBack;  // likewise: went down too often, and gets nothing new for a while
  std::vector<Proposal> proposals;
  std::optional<VoterChange> voterChange;
  MonotonicTime nextWake = MonotonicTime::max();
};

class Controller {
 public:
  // `plans` and `failovers` are as for Rebalancer: call onTick() when a plan is ready.
  Controller(NodeRun self, const ControllerOptions& options, PlanSource plans = {},
             FailoverSource failovers = {});

  // `heardAt`: when this node last heard the leader before it. Whoever was live then counts as seen then.
  void onBecomeLeader(const ClusterState& state, ConsensusView consensus,
                      std::optional<MonotonicTime> heardAt, Now now);
  void onStepDown();
  bool leads() const { return leads_; }
  // What an operator has changed while this node runs: failure detection, and the time before an upgrade is finished.
  void configure(const ControllerOptions& options, Now now);

  // True when there may be something to decide: nodes, partitions or a rebalance have changed.
  bool onState(const ClusterState& state, Now now);
  void onConsensus(ConsensusView consensus);
  // `boot`: of the run that has answered.
  void onProbeAnswered(MemberId node, std::uint64_t seq, std::uint64_t boot, Now now);
  void onLagReported(MemberId node, bool lags, Now now) { leases_.onAnswer(node, lags, now.steady); }
  void onIndirectAnswer(MemberId target, MemberId via, std::uint64_t seq, Reachability result, Now now);
  void onProposalDone(ProposalId id, ProposalResult result, Now now);
  void onVoterChangeDone(ProposalResult result, Now now);
  // Tells how far the hook sinks let a rebalance go. Without a call in this term there is no limit.
  void onSinkPace(const SinkPace& pace) { rebalancer_.setPace(pace); }
  // Names the stopping nodes whose followed service has stopped too. Their restart is not awaited.
  void onServersStopped(const std::set<MemberId>& nodes) { stoppedServers_ = nodes; }
  Actions onTick(Now now);

  // For the API of the leader. Pause, resume, cancel, drain and remove are commands that anybody may propose.
  void requestRebalance() { rebalancer_.requestManual(); }
  void withdrawRebalance() { rebalancer_.withdrawManual(); }
  // Call it when the consensus has refused a proposal as too large. Returns false if none can be smaller.
  bool shrinkEntries() { return rebalancer_.entryLimit().shrink(); }
  // A dry run is withoutWaiting(state, computePlan(planInput(now))), which any thread can compute.
  PlanInput planInput(Now now) const { return rebalancer_.planInput(state_, damping_, now.steady); }
  std::string whyNotRemove(MemberId node, RemoveNode::Consent consent) const {
    return clusterkit::whyNotRemove(node, consent, consensus_, state_);
  }
  std::string whyNotTransfer(MemberId to) const { return clusterkit::whyNotTransfer(to, consensus_, state_); }
  StopVerdict judgeStop(const NodeRecord& node, HookEvidence hooks = {}) const;
  VoterChange wantedVoterChange() const {
    return nextVoterChange(consensus_, state_, state_.facts->maxVoters);
  }
  // Nodes that get nothing new for a while: they went down too often.
  std::vector<HeldNode> heldNodes(Now now) const;
  // Returns the nodes whose copies the brake keeps from being replaced, or nothing.
  std::optional<MassFailure> massFailure(Now now) const;
  // Whether a return of this node is to order no copies (RejoinNode::heldBack).
  bool holdsBackReturn(MemberId node, Now now) const;
  // The beginning of time when nothing is known of the node.
  WallTime lastSignOfLife(MemberId node, Now now) const;
  Duration primaryLease() const { return primaryLease_; }
  // What this node has in its configuration.
  const RebalancePolicy& ownPolicy() const { return ownPolicy_; }
  // Why the voters are not changed further, for people.
  const std::string& voterReason() const { return voterReason_; }

 private:
  struct Run {
    std::uint64_t boot = 0;             // that answered the last probe
    std::optional<MonotonicTime> seen;  // the last answer of the run that the state knows
  };
  // One thing at a time, and a pause after a failure.
  struct Lane {
    bool busy = false;
    ProposalId id;
    MonotonicTime notBefore{};
    bool ready(MonotonicTime now) const { return !busy && now >= notBefore; }
    void done(ProposalResult result, MonotonicTime now);
  };

  void nameWitnesses();
  void watchNodes(const ClusterState& before, MonotonicTime now);
  void proposeRoutine(Now now, Actions& actions);
  void declareSuspects(Now now, Actions& actions);
  void declareDowns(Now now, Actions& actions);
  bool awaitsDown() const;
  bool awaitsRestart(const NodeRecord& node, Now now) const;
  bool awaitsLease(const NodeRecord& node, Now now) const;
  bool awaitsHooks(const NodeRecord& node) const;
  std::optional<CommandBody> nextStatusChange(Now now) const;
  std::optional<CommandBody> statusChangeFor(const NodeRecord& node, Now now) const;
  std::shared_ptr<const FailoverPlan> planFailover(Now now) const;
  bool mayBecomeActive(const NodeRecord& node) const;
  bool hasLeft(const NodeRecord& node) const;
  bool isSameRun(const NodeRecord& node) const;
  bool versionsAreSettled() const;
  Verdict seen(const NodeRecord& node) const;
  WallTime lastSeenAt(MemberId member, Now now) const;
  WallTime seenEarlier(MemberId member, Now now) const;
  std::optional<CommandBody> nextOfRebalance(Now now);
  bool restsWithTheSilent(PartitionId partition) const;
  void propose(Lane& lane, CommandBody body, Actions& actions);

  NodeRun self_;
  HealthChecks healthChecks_;
  bool leads_ = false;
  ClusterState state_;
  ConsensusView consensus_;
  FailureDetector detector_;
  Duration primaryLease_;
  LeaseWatch leases_;
  std::map<MemberId, Run> runs_;
  std::set<MemberId> stoppedServers_;
  std::optional<MonotonicTime> heardAt_;
  MonotonicTime ledSince_{};
  std::map<MemberId, std::uint64_t> liveThen_;  // in which of their lives
  FlapDamping damping_;
  std::vector<MemberId> heldBack_;  // not told yet
  RebalancePolicy ownPolicy_;
  Rebalancer rebalancer_;
  DeadNodes deadNodes_;
  SettleTimer settleTimer_;
  LevelRise levelRise_;
  ClockSteps clockSteps_;
  LogIndex plan_;               // the rebalance that runs
  MonotonicTime planSeenAt_{};  // when this leader first saw it
  Lane statusLane_, rebalanceLane_, settleLane_, policyLane_, levelLane_, clockLane_, voterLane_;
  std::map<MemberId, Lane> downLanes_;     // one for each dead node that the state has as live
  std::map<MemberId, Lane> suspectLanes_;  // Each silent node whose lease must expire has one.
  bool votersAtRest_ = false;              // nothing to change in them, as the state and the consensus are
  ProposalId lastProposal_;
  std::string voterReason_;
};

}  // namespace clusterkit
