// The leader changes the members of the consensus, as the controller decides.
#include "controller/leader_duties.hpp"

#include <utility>

namespace clusterkit {
namespace {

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

void LeaderDuties::change(const VoterChange& change) {
  const ClusterState& state = parts_.coordinator.current();
  const bool votes = !parts_.consensus.quorumOutside();
  if (votes)
    parts_.log.info("voter_change", {{"node", state.nodeIdOf(change.member)}, {"why", change.reason}});
  else
    parts_.log.info("member_change", {{"node", state.nodeIdOf(change.member)}, {"why", change.reason}});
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
