// Hears from all nodes and asks every invariant.
#pragma once

#include <functional>
#include <optional>

#include "simulation/engine/engine_invariants.hpp"
#include "simulation/invariants/held_nodes.hpp"
#include "simulation/invariants/lease_history.hpp"
#include "simulation/invariants/log_invariants.hpp"
#include "simulation/invariants/promises.hpp"
#include "simulation/invariants/state_invariants.hpp"
#include "simulation/invariants/witness.hpp"
#include "simulation/swap/seal_invariants.hpp"
#include "simulation/workloads/sink_deliveries.hpp"
#include "simulation/world/trace.hpp"

namespace clusterkit::sim {

class Oracle final : public Witness {
 public:
  Oracle(const Scheduler& scheduler, const Disks& disks, Trace& trace, Verdict& verdict)
      : scheduler_(scheduler), disks_(disks), trace_(trace), verdict_(verdict) {}

  void opened(MemberId member, const Disk& disk) override;
  void written(MemberId member, const DiskBatch& batch) override;
  void sent(MemberId member, std::uint32_t lane, std::string_view bytes) override;
  void role(MemberId member, Role role, Term term, MemberId leader) override;
  void members(MemberId member, std::span<const Member> members, LogIndex index) override;
  void committed(MemberId member, std::span<const Committed> entries) override;
  void appliedInLog(MemberId member, std::uint64_t log, std::span<const Committed> entries,
                    bool sealed) override {
    seals_.applied(member, log, entries, sealed, verdict_);
  }
  void restoring(MemberId member) override;
  void state(MemberId member, const ClusterState& state, std::uint64_t hash,
             std::span<const std::shared_ptr<const ClusterEvent>> events) override;
  void sinkTold(MemberId member, const SinkRules& sink, const ClusterEvent& event) override;
  void sinkDone(MemberId member, const SinkRules& sink, const ClusterEvent& event) override;
  void backlogLost(MemberId member, const SinkRules& sink, const Gap& gap) override;
  void sinkLoaded(MemberId member, const SinkRules& sink, const std::optional<SinkCursor>& cursor) override;
  void sinkSaving(MemberId member, const SinkRules& sink, const SinkCursor& cursor) override;
  void sinkSaved(MemberId member, const SinkRules& sink, const SinkCursor& cursor) override;
  void ended(MemberId member, const std::string& reason, bool storeFailed) override;

  void endOfEvent() {
    spins_.event(scheduler_.now(), verdict_);
    if (!commitIsOnMajority_.isQuiet() || !leadersCommit_.isQuiet()) judgeNews();
  }
  void stillLeads(MemberId member, Term term, MonotonicTime awake, Duration patience);
  // How the consensus of a running member stands; asked between events only.
  std::function<std::optional<ConsensusStatus>(MemberId)> statusOf;
  // A member has a new state, by these events or by a snapshot. May be empty.
  std::function<void(MemberId, std::span<const std::shared_ptr<const ClusterEvent>>)> onState;
  bool readsMessages = false;
  bool swaps = false;  // The invariants that belong to one consensus are not checked then.
  bool watchesSinks = false;
  std::optional<EngineInvariants> engine;  // they stand for those about votes and majorities

  LeaseHistory leases;  // workloads add what they were told

  // See SinkDeliveries.
  void sinkOrdered(MemberId member, const SinkRules& sink, std::optional<EventSeq> after);
  std::size_t deliveries() const { return sinks_.count(); }

  // A client was told that its write has been applied here.
  void acknowledged(LogIndex index);
  LogIndex lastCommitted() const;
  std::size_t terms() const { return terms_; }
  EventsDenseAndInOrder::Told told() const { return events_.told(); }

 private:
  void judgeNews();
  bool hasTwoHistories() const { return engine && engine->hasRewound(); }

  const Scheduler& scheduler_;
  const Disks& disks_;
  Trace& trace_;
  Verdict& verdict_;
  std::size_t terms_ = 0;  // in which somebody led
  OneLeaderPerTerm oneLeaderPerTerm_;
  LogMatching logMatching_;
  TermsAndVotesStand termsAndVotes_;
  CommittedEntries committedEntries_;
  LeadersCommit leadersCommit_;
  OldLeadersStepDown oldLeaders_;
  CommitIsOnMajority commitIsOnMajority_;
  MessagesDoNotMultiply messages_;
  NobodySpins spins_;
  StateHashesEqual stateHashes_;
  EventsDenseAndInOrder events_;
  EpochsNeverOwnedTwice epochs_;
  HistoryFollowsTheMap ownerHistory_;
  HeldNodesCopyNothing heldNodes_;
  SealInvariants seals_;
  SinkDeliveries sinks_;
};

}  // namespace clusterkit::sim
