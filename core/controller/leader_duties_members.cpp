// The leader observes the members of the consensus, and changes them.
#include "controller/leader_duties.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {
namespace {

// A follower that keeps up receives a committed entry within this time.
constexpr Duration kMoment = std::chrono::milliseconds(300);

ProposalResult resultOf(const CallOutcome& outcome) {
  if (outcome.ok()) return ProposalResult::Applied;
  return outcome.possiblyDone() ? ProposalResult::Unknown : ProposalResult::Refused;
}

// A consensus plugin may refuse with a status and no text, as Raft does.
std::string whyNoVoterChange(const CallOutcome& outcome) {
  if (!outcome.text.empty()) return outcome.text;
  switch (outcome.status) {
    case Status::Conflict: return "another change is in progress, or the members are not ready for this one";
    case Status::NotLeader: return "this node is no longer the leader";
    case Status::Unavailable: return "there is no leader or no quorum";
    case Status::NoSpace: return "the disk is full";
    case Status::Timeout: return "it was not done in time";
    case Status::Unknown: return "nobody knows yet whether it was done";
    default: return "the consensus names no reason";
  }
}

}  // namespace

ConsensusView LeaderDuties::consensusView(const ConsensusStatus& status) {
  if (parts_.loop.now() >= nextSample_) {
    earlierCommit_ = std::exchange(sampledCommit_, status.commitIndex);
    nextSample_ = parts_.loop.now() + kMoment;
  }
  std::map<MemberId, const MemberProgress*> progressOf;
  for (const MemberProgress& progress : status.progress) progressOf.emplace(progress.member, &progress);
  ConsensusView view;
  view.leader = status.leader;
  view.quorumOutside = parts_.consensus.quorumOutside();
  view.addsAbsentNodes = !view.quorumOutside && parts_.coordinator.membership()->log > 0;
  if (view.quorumOutside) view.leaseHolders = status.engine->holders;
  for (const Member& member : members_) {
    ConsensusMember& shown = view.members.emplace_back();
    shown.member = member.peer.member;
    shown.vote = member.kind == MemberKind::Voter ? Vote::Voter : Vote::Learner;
    const bool self = shown.member == parts_.coordinator.self();
    shown.catchUp = self ? CatchUp::CaughtUp : CatchUp::Behind;
    shown.contact = self ? Contact::Heard : Contact::Silent;
    const auto progress = progressOf.find(shown.member);
    if (progress == progressOf.end()) continue;
    shown.catchUp = catchUpOf(progress->second->matchIndex, status.commitIndex, earlierCommit_);
    // A connection that has just ended tells sooner than the silence.
    const bool heard = progress->second->active && parts_.transport.isUp(shown.member);
    shown.contact = heard ? Contact::Heard : Contact::Silent;
  }
  std::vector<WriteWatch::Sample> samples;
  for (const ConsensusMember& m : view.members) {
    const bool self = m.member == parts_.coordinator.self();
    if (!self && m.contact == Contact::Silent) continue;
    // With an engine, no member acknowledges entries. Another plugin may not report its durable index.
    LogIndex stored = self ? status.durableIndex : progressOf.at(m.member)->matchIndex;
    if (view.quorumOutside || (self && !stored)) stored = status.commitIndex;
    samples.push_back(
        {m.member, m.vote == Vote::Voter, stored, news_.hasFullDisk(m.member), news_.diskDelayOf(m.member)});
  }
  writeWatch_.observe(samples, status.commitIndex, parts_.loop.now());
  for (ConsensusMember& m : view.members) m.failsWrites = writeWatch_.fails(m.member);
  return view;
}

// A decision must not rest on an older view.
std::optional<ConsensusView> LeaderDuties::lookAtConsensus() {
  const Result<ConsensusStatus> status = parts_.consensus.status();
  if (!status) return std::nullopt;
  ConsensusView view = consensusView(status.value());
  controller_.onConsensus(view);
  return view;
}

std::vector<MemberId> LeaderDuties::membersOtherThan(MemberId excluded) const {
  std::vector<MemberId> others;
  for (const Member& member : members_)
    if (member.peer.member != excluded) others.push_back(member.peer.member);
  return others;
}

MemberId LeaderDuties::successor() {
  const auto view = controller_.leads() ? lookAtConsensus() : std::nullopt;
  return view ? preferredSuccessor(*view, parts_.coordinator.current()) : MemberId();
}

void LeaderDuties::removeAfterRollCall(const RemoveDuty& duty, MonotonicTime deadline, DutyAnswer respond) {
  const NodeRecord* node = parts_.coordinator.current().findNode(duty.node);
  const std::vector<MemberId> voters = parts_.coordinator.membership()->all(MemberKind::Voter);
  if (node == nullptr || std::ranges::count(voters, node->spec.member) == 0)
    return admission_.remove(duty, deadline, std::move(respond));
  rollCall_.afterTestWrite(membersOtherThan(node->spec.member),
                           [this, duty, deadline, a = std::move(respond)](bool) mutable {
                             if (!controller_.leads())
                               return a(Failure{Status::NotLeader, "leadership changed"});
                             admission_.remove(duty, deadline, std::move(a));
                           });
}

// Once the consensus has begun a transfer, a silent target may still take over. A refusal before that is
// definite. The consensus may not have missed a node that has just died or hangs, so the leader asks it.
void LeaderDuties::transferAfterProbe(const TransferDuty& duty, DutyAnswer respond) {
  const NodeRecord* node = parts_.coordinator.current().findNode(duty.node);
  if (node == nullptr || node->spec.member == parts_.coordinator.self())
    return admission_.transfer(duty, std::move(respond));
  probes_.reach(node->spec.member, std::min(2 * probeTimeout_, kProposalLimit / 2),
                [this, duty, a = std::move(respond)](bool reachable) mutable {
                  if (!controller_.leads()) return a(Failure{Status::NotLeader, "leadership changed"});
                  if (reachable) return transferAfterRollCall(duty, std::move(a));
                  a(Failure{Status::Conflict,
                            "node " + duty.node + " does not respond, so the leader has not changed"});
                });
}

// Without a target there is no roll call, because that transfer may be the remedy for writes that hang.
void LeaderDuties::transferAfterRollCall(const TransferDuty& duty, DutyAnswer respond) {
  const NodeRecord* node = parts_.coordinator.current().findNode(duty.node);
  if (node == nullptr || parts_.consensus.quorumOutside())
    return admission_.transfer(duty, std::move(respond));
  rollCall_.afterTestWrite({node->spec.member}, [this, duty, a = std::move(respond)](bool) mutable {
    if (!controller_.leads()) return a(Failure{Status::NotLeader, "leadership changed"});
    admission_.transfer(duty, std::move(a));
  });
}

// If the roll call leads to another decision, the controller makes that one in its next tick.
void LeaderDuties::changeAfterRollCall(const VoterChange& wanted) {
  if (wanted.kind == VoterChange::Kind::AddLearner || parts_.consensus.quorumOutside()) return change(wanted);
  std::vector<MemberId> needed = parts_.coordinator.membership()->all(MemberKind::Voter);
  const bool affectsVoter = std::erase(needed, wanted.member) > 0;
  if (wanted.kind == VoterChange::Kind::Promote || wanted.kind == VoterChange::Kind::TransferLeadership)
    needed.push_back(wanted.member);
  auto decide = [this, wanted](bool completed) {
    if (!controller_.leads()) return;
    const VoterChange present = controller_.wantedVoterChange();
    if (completed && present.kind == wanted.kind && present.member == wanted.member) return change(present);
    controller_.onVoterChangeDone(completed ? ProposalResult::Applied : ProposalResult::Refused, now());
    wake();
  };
  // Fewer voters, or another leader, depend more on each link. Only the test write shows that large entries
  // pass.
  if (affectsVoter)
    rollCall_.afterTestWrite(std::move(needed), std::move(decide));
  else
    rollCall_.afterLastWrite(std::move(needed), std::move(decide));
}

void LeaderDuties::change(const VoterChange& change) {
  const ClusterState& state = parts_.coordinator.current();
  const bool votes = !parts_.consensus.quorumOutside();
  std::string_view id = state.nodeIdOf(change.member);
  for (const auto& removed : state.departed)
    if (removed.value.member == change.member) id = removed.value.id;
  if (votes)
    parts_.log.info("voter_change", {{"node", id}, {"why", change.reason}});
  else
    parts_.log.info("member_change", {{"node", id}, {"why", change.reason}});
  auto done = lifetime_.guard([this, term = term_, votes](const CallOutcome& outcome) {
    if (term_ != term) return;
    if (!outcome.ok() && !votes)
      parts_.log.info("member_change_refused",
                      {{"status", name(outcome.status)}, {"reason", whyNoVoterChange(outcome)}});
    else if (!outcome.ok())
      parts_.log.info("voter_change_refused",
                      {{"status", name(outcome.status)}, {"reason", whyNoVoterChange(outcome)}});
    controller_.onVoterChangeDone(resultOf(outcome), now());
    wake();
  });
  MemberChange out{ChangeKind::AddLearner, {change.member, {}, {}}};
  switch (change.kind) {
    case VoterChange::Kind::None: return;
    case VoterChange::Kind::TransferLeadership: return parts_.consensus.stepDown(change.member, done);
    case VoterChange::Kind::AddLearner:
      if (auto why = admission_.whyNoNewMember())
        return parts_.loop.post([done, why = *std::move(why)]() mutable {
          done(CallOutcome{Status::Unavailable, 0, 0, {}, why});
        });
      if (const NodeRecord* node = state.findNode(change.member))
        out.peer = {change.member, node->spec.transportAddress, node->spec.transportKey};
      break;
    case VoterChange::Kind::Promote: out.kind = ChangeKind::Promote; break;
    case VoterChange::Kind::Demote: out.kind = ChangeKind::Demote; break;
    case VoterChange::Kind::Remove: out.kind = ChangeKind::Remove; break;
  }
  parts_.consensus.changeMembers(out, done);
}

}  // namespace clusterkit
