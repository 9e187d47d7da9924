// The shell around the pure controller: feeds it states, answers and time, and does what it asks for. Also
// founds a new cluster, and carries out what other nodes ask of the leader. Everything [loop]; does nothing
// while this node follows.
#pragma once

#include <memory>
#include <optional>

#include "cluster/replication/coordinator.hpp"
#include "controller/admission.hpp"
#include "controller/controller.hpp"
#include "controller/leader_gate.hpp"
#include "controller/members/roll_call.hpp"
#include "controller/migration.hpp"
#include "controller/planning/background_planner.hpp"
#include "controller/planning/failover_planner.hpp"
#include "controller/probes/link_survey.hpp"
#include "controller/probes/probe_responder.hpp"
#include "controller/probes/sink_watch.hpp"
#include "controller/term_leases.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

class LeaderDuties final : public ClusterObserver, public DutyHandler {
 public:
  struct Parts {
    EventLoop& loop;
    Log& log;
    Coordinator& coordinator;
    TransportPort& transport;
    ConsensusPort& consensus;
    Workers* planner = nullptr;  // computes plans; null: they are later tasks of the loop
    // This computes promotions in the same way. It is separate, so that they never wait behind a plan.
    Workers* failoverPlanner = nullptr;
  };
  // What this node writes as the first entry when it leads a cluster that does not exist yet.
  struct Founding {
    ClusterFacts facts;
    NodeSpec self;
    AccessMode access = AccessMode::Protected;  // It is Protected or Open.
  };

  LeaderDuties(Parts parts, const ControllerOptions& options, Founding founding);
  LeaderDuties(const LeaderDuties&) = delete;
  LeaderDuties& operator=(const LeaderDuties&) = delete;

  void configure(const ControllerOptions& options);  // see Controller::configure()
  void setFoundingId(ClusterId cluster) { founding_.facts.id = cluster; }
  PlanCache& plans() const { return planner_.cache(); }  // Any thread may use the cache.
  // Hears what the leader knows of the nodes, whoever leads.
  void onNews(ProbePayload::Listener listener) { news_.onNews(std::move(listener)); }
  // Sets the source of this node's sink progress, which paces rebalances under any leader.
  void readSinksFrom(ProbePayload::SinkReader sinks) { news_.readSinksFrom(std::move(sinks)); }
  void readLagFrom(std::function<bool()> lags) { news_.readLagFrom(std::move(lags)); }
  void onServersStopped(const std::set<MemberId>& nodes);  // See Controller::onServersStopped().
  // Returns the target for ConsensusPort::stepDown() when any other node may lead.
  MemberId successor();

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role role, Term term, MemberId leader) override;
  void onMembers(std::span<const Member> members, LogIndex index) override;
  void handle(const Duty& duty, MonotonicTime deadline, DutyAnswer answer) override;
  void noLeaderFor(const Duty& duty) override;
  void onProposed(const Command& command) override;

 private:
  static constexpr Duration kProposalLimit = std::chrono::seconds(10);

  // A rebalance by hand that is not committed yet, and who asked for it.
  struct ManualRebalance {
    enum class Stage : std::uint8_t { Planned, Proposed };
    CommandRequest request;
    MonotonicTime until;  // Planned: given up then
    Stage stage = Stage::Planned;
    std::vector<DutyAnswer> waiting;
  };

  // With the time that commands are stamped with.
  Now now() const;
  void takeOffice();
  void begin();
  void found();
  void announce();
  void migrate();
  void inOffice();
  void leaveOffice();
  void retryInThisTerm(void (LeaderDuties::*step)());

  void wake();
  void tick();
  void carryOut(Actions actions);
  void sendProbe(const SendProbe& probe);
  void askIndirect(const AskIndirect& question);
  void propose(Proposal proposal);
  void changeAfterRollCall(const VoterChange& wanted);
  void change(const VoterChange& change);
  void removeAfterRollCall(const RemoveDuty& duty, MonotonicTime deadline, DutyAnswer answer);
  void transferAfterProbe(const TransferDuty& duty, DutyAnswer answer);
  void transferAfterRollCall(const TransferDuty& duty, DutyAnswer answer);
  void confirmOwnStop(DutyResult permission, DutyAnswer answer);
  void checkStop(const StopCheckDuty& duty, DutyAnswer answer);
  void awaitProgramReports(const NodeId& id, MonotonicTime since, DutyAnswer answer);
  void callRollForStop(const NodeRecord& node, MonotonicTime since, DutyAnswer answer);
  Result<DutyResult> judgeStop(const NodeId& id, MonotonicTime since);
  std::vector<MemberId> membersOtherThan(MemberId excluded) const;
  void logVoterReason(bool changes);
  void addDecisions(NodeConditions& news);
  void logLink(const LinkChange& link);

  ConsensusView consensusView(const ConsensusStatus& status);
  std::optional<ConsensusView> lookAtConsensus();
  bool someoneCatchesUp(const ConsensusView& view) const;
  LocalRefusal dispatch(const Duty& duty, MonotonicTime deadline, DutyAnswer& answer);
  void dispatchAfterBarrier(Duty duty, MonotonicTime deadline, DutyAnswer answer);
  void startRebalance(const RebalanceDuty& duty, DutyAnswer answer);
  std::optional<Result<DutyResult>> answerWithoutPlan(const std::optional<Idempotency>& key) const;
  void beginManual(CommandRequest request, const RebalancePlan& plan, DutyAnswer answer);
  void preview(DutyAnswer answer);
  // Calls `then` with the plan and the answer, or answers with a failure if no plan can be made in this term.
  void dryRun(DutyAnswer answer, UniqueFunction<void(const SharedPlan&, DutyAnswer)> then);
  void giveUpManual();
  void endManual(const Result<DutyResult>& result);

  Parts parts_;
  Duration probeTimeout_;
  Duration betweenTicks_;
  bool probesRarely_;
  Founding founding_;
  BackgroundPlanner planner_;
  FailoverPlanner failovers_;
  Controller controller_;
  Admission admission_;
  SessionKeeper sessionKeeper_;
  ValueExpiry valueExpiry_;
  std::optional<Migration> migration_;  // It is set instead of the office while the node migrates.
  std::optional<TermLeases> leases_;    // in office
  ProbePayload news_;
  ProbeResponder probes_;
  std::optional<SinkWatch> sinks_;        // in office
  bool braking_ = false;                  // as last logged
  Term term_;                             // in which this node leads; 0: it does not
  std::optional<MonotonicTime> heardAt_;  // when it last heard a leader before that
  std::vector<Member> members_;
  std::optional<ManualRebalance> manual_;
  LoopTimer nextTick_;
  WriteWatch writeWatch_;
  RollCall rollCall_;
  LinkSurvey linkSurvey_{parts_.loop, parts_.coordinator.peers()};
  std::string lastVoterReason_;
  std::optional<LogIndex> earlierCommit_, sampledCommit_;  // at least kMoment ago, and since
  MonotonicTime nextSample_{};
  Lifetime lifetime_;
};

}  // namespace clusterkit
