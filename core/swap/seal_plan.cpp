#include "swap/seal_plan.hpp"

#include <algorithm>
#include <span>

namespace clusterkit {

namespace {

// The new leader spreads the votes over the zones later. The present leader stays first in the list. If it is
// a non-voter, it votes only if nobody else can.
void chooseFirstVoters(const ClusterState& state, std::vector<SwapMember>& members) {
  const auto others =
      std::stable_partition(members.begin() + 1, members.end(), [&](const SwapMember& member) {
        const NodeRecord& node = *state.findNode(member.member);
        return isPlaceable(node.status) && !node.nonVoter;
      });
  const bool skipsLeader = state.findNode(members.front().member)->nonVoter && others != members.begin() + 1;
  const std::span willing(members.begin() + (skipsLeader ? 1 : 0), others);
  for (SwapMember& member : willing.first(votersAmong(willing.size(), state.facts->maxVoters)))
    member.votes = true;
}

}  // namespace

SealPlan planSeal(const ClusterState& state, const Membership& membership,
                  const std::map<MemberId, LogStatus>& reports) {
  const auto own = reports.find(membership.leader);
  if (own == reports.end() || own->second.prepared.empty() || membership.members.size() != state.nodes.size())
    return {};
  SealLog seal{own->second.prepared, {}, own->second.ticket, false};
  for (const Member& member : membership.members) {
    const Peer& peer = member.peer;
    const NodeRecord* node = state.findNode(peer.member);
    const auto found = reports.find(peer.member);
    if (node == nullptr || found == reports.end()) return {};
    const LogStatus& report = found->second;
    if (report.prepared != seal.plugin || report.boot != node->spec.boot) return {};
    if (report.ticket != seal.ticket &&
        (report.soleFounder != own->second.soleFounder || report.shifts != own->second.shifts))
      return {.conflict =
                  node->spec.id + " has another version of the plugin: install the same on all nodes"};
    if (report.ticket != seal.ticket)
      return {.conflict = "its options and those of " + node->spec.id +
                          " lead to different places, such as two etcd clusters or prefixes"};
    seal.soleFounder = seal.soleFounder || report.soleFounder;
    seal.shifts = seal.shifts || report.shifts;
    seal.members.insert(
        peer.member == membership.leader ? seal.members.begin() : seal.members.end(),
        {peer.member, report.boot, peer.endpoint, peer.publicKey, member.kind == MemberKind::Voter});
  }
  if (membership.quorumOutside) chooseFirstVoters(state, seal.members);
  return {std::move(seal)};
}

}  // namespace clusterkit
