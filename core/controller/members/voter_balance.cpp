#include "controller/members/voter_balance.hpp"

#include <algorithm>
#include <map>
#include <tuple>

#include "cluster/replication/membership.hpp"

namespace clusterkit {

namespace {

// Entries that a member may lack and still count as caught up.
constexpr std::uint64_t kMaxLag = 256;

enum class Liveness : std::uint8_t { Live, Gone };

Liveness livenessOf(const ClusterState& state, MemberId member) {
  const NodeRecord* node = state.findNode(member);
  const bool live = node && isLive(node->status) && node->status != NodeStatus::Suspect;
  return live ? Liveness::Live : Liveness::Gone;
}

struct Count {
  std::size_t voters = 0;
  std::size_t live = 0;
  bool hasQuorum() const { return live > voters / 2; }
};

Count votersOf(const ConsensusView& consensus, const ClusterState& state) {
  Count count;
  for (const ConsensusMember& m : consensus.members) {
    if (m.vote != Vote::Voter) continue;
    ++count.voters;
    count.live += canWrite(consensus, state, m) ? 1 : 0;
  }
  return count;
}

struct Candidate {
  const ConsensusMember* member;
  const NodeRecord* node;
  Liveness liveness;
};

// Better first: living voters, then living learners that can be promoted, then voters that are down.
int rank(const Candidate& c) {
  if (c.liveness == Liveness::Live) return c.member->vote == Vote::Voter ? 0 : 1;
  return 2;
}

// Members that could vote at rest, in the order of their node ids.
std::vector<Candidate> candidatesOf(const ConsensusView& consensus, const ClusterState& state) {
  std::vector<Candidate> candidates;
  for (const auto& entry : state.nodes) {
    const NodeRecord& node = *entry.value;
    const ConsensusMember* member = consensus.find(node.spec.member);
    if (!member || !staysInCluster(node)) continue;
    // A suspicion is too short-lived to move votes for.
    const bool isLeader = node.spec.member == consensus.leader;
    const Liveness liveness = isLeader || isLive(node.status) ? Liveness::Live : Liveness::Gone;
    const bool promotable =
        member->catchUp == CatchUp::CaughtUp && !member->failsWrites && node.status == NodeStatus::Active;
    if (member->vote == Vote::Learner && (!promotable || node.nonVoter)) continue;
    candidates.push_back({member, &node, liveness});
  }
  return candidates;
}

// A living voter in a zone that has none yet is worth more than one that votes already. One that cannot write
// is worth less, and a dead one least. A non-voter ranks just above those that cannot write.
std::vector<MemberId> chooseVoters(std::vector<Candidate> candidates, MemberId leader, std::size_t count) {
  std::vector<MemberId> chosen;
  std::map<std::string, int> inZone;
  while (chosen.size() < count && !candidates.empty()) {
    const auto key = [&](const Candidate& c) {
      const auto zone = inZone.find(c.node->spec.zone);
      const int crowd = zone == inZone.end() ? 0 : zone->second;
      return std::tuple(c.liveness != Liveness::Live, c.member->failsWrites, c.node->nonVoter,
                        c.member->member != leader, crowd, rank(c));
    };
    const auto best =
        std::min_element(candidates.begin(), candidates.end(),
                         [&](const Candidate& a, const Candidate& b) { return key(a) < key(b); });
    chosen.push_back(best->member->member);
    ++inZone[best->node->spec.zone];
    candidates.erase(best);
  }
  return chosen;
}

bool contains(const std::vector<MemberId>& members, MemberId member) {
  return std::find(members.begin(), members.end(), member) != members.end();
}

// Another voter may be here soon, so a live one need not give up its vote for the sake of an odd number.
bool moreToCome(const ConsensusView& consensus, const ClusterState& state) {
  return std::any_of(consensus.members.begin(), consensus.members.end(), [&](const ConsensusMember& m) {
    const NodeRecord* node = state.findNode(m.member);
    const bool catchingUp = m.catchUp == CatchUp::Behind || (node && node->status == NodeStatus::Joining);
    return m.vote == Vote::Learner && node && !node->nonVoter && isLive(node->status) && catchingUp;
  });
}

// Who stays and has no vote: "node a or node b".
std::string heirsOf(const ConsensusView& consensus, const ClusterState& state) {
  std::string names;
  for (const auto& entry : state.nodes) {
    const MemberId member = entry.value->spec.member;
    const ConsensusMember* known = consensus.find(member);
    if (!mayGetVote(*entry.value) || (known && known->vote == Vote::Voter)) continue;
    names += (names.empty() ? "" : " or ") + describeMember(state, member);
  }
  return names.empty() ? "another" : names;
}

// Whether fewer would have to agree without the dead voters that are not wanted. If not, taking their votes
// away gains nothing, and whoever of them comes back with its disk may be what is missing then.
bool quorumShrinksWithoutTheDead(const ConsensusView& consensus, const ClusterState& state,
                                 const std::vector<MemberId>& wanted) {
  std::size_t voters = 0, gone = 0;
  for (const ConsensusMember& m : consensus.members) {
    if (m.vote != Vote::Voter) continue;
    const NodeRecord* node = state.findNode(m.member);
    ++voters;
    gone += !contains(wanted, m.member) && (node == nullptr || !isLive(node->status)) ? 1 : 0;
  }
  return (voters - gone) / 2 < voters / 2;
}

VoterChange none(std::string reason) { return {VoterChange::Kind::None, MemberId(), std::move(reason)}; }

VoterChange withoutQuorum(const ClusterState& state, MemberId member, const char* verb, const Count& after) {
  return none(std::string("cannot ") + verb + " " + describeMember(state, member) + " now: " +
              std::to_string(after.live) + " of " + std::to_string(after.voters) + " voters would be live");
}

// Takes a vote or a membership away, unless what remains would have no quorum.
VoterChange takeAway(const ConsensusView& consensus, const ClusterState& state, const ConsensusMember& member,
                     VoterChange::Kind kind, std::string reason) {
  if (member.member == consensus.leader) {
    if (const auto next = successorsOf(consensus, state); !next.empty())
      return {VoterChange::Kind::TransferLeadership, next.front(), std::move(reason)};
    return none(describeMember(state, member.member) + " leads and no other voter can take over");
  }
  if (member.vote == Vote::Voter) {
    Count after = votersOf(consensus, state);
    --after.voters;
    after.live -= canWrite(consensus, state, member) ? 1 : 0;
    const char* verb = kind == VoterChange::Kind::Demote ? "demote" : "remove";
    if (!after.hasQuorum()) return withoutQuorum(state, member.member, verb, after);
  }
  return {kind, member.member, std::move(reason)};
}

VoterChange promote(const ConsensusView& consensus, const ClusterState& state, MemberId member,
                    std::string reason) {
  if (!canWrite(consensus, state, *consensus.find(member)))
    return none("cannot promote " + describeMember(state, member) + " now: it does not respond");
  Count after = votersOf(consensus, state);
  ++after.voters;
  ++after.live;
  if (!after.hasQuorum()) return withoutQuorum(state, member, "promote", after);
  return {VoterChange::Kind::Promote, member, std::move(reason)};
}

std::string whySurplus(const ClusterState& state, MemberId member) {
  const NodeRecord* node = state.findNode(member);
  if (node == nullptr) return describeMember(state, member) + " was removed from the cluster";
  if (node->nonVoter) return describeMember(state, member) + " has node.voter = false";
  return "the cluster needs fewer voters, or others";
}

VoterChange nextChangeWithoutVotes(const ConsensusView& consensus, const ClusterState& state) {
  for (const ConsensusMember& m : consensus.members)
    if (m.member != consensus.leader && state.findNode(m.member) == nullptr)
      return {VoterChange::Kind::Remove, m.member,
              describeMember(state, m.member) + " was removed from the cluster"};
  const NodeRecord* leader = state.findNode(consensus.leader);
  if (leader != nullptr && staysInCluster(*leader)) return none("");
  const std::string leaves = describeMember(state, consensus.leader) + " leads and is to leave";
  if (const auto next = successorsOf(consensus, state); !next.empty())
    return {VoterChange::Kind::TransferLeadership, next.front(), leaves};
  return none(leaves + ", and no other node can take over");
}

}  // namespace

bool staysInCluster(const NodeRecord& node) {
  return !node.drainRequested && node.status != NodeStatus::Draining && node.status != NodeStatus::Left;
}

bool mayGetVote(const NodeRecord& node) { return staysInCluster(node) && !node.nonVoter; }

bool hasOnlyNonVotersBeside(const ClusterState& state, MemberId member) {
  bool hasNonVoter = false;
  for (const auto& entry : state.nodes) {
    const NodeRecord& node = *entry.value;
    if (node.spec.member == member || !staysInCluster(node)) continue;
    if (!node.nonVoter) return false;
    hasNonVoter = true;
  }
  return hasNonVoter;
}

std::string describeMember(const ClusterState& state, MemberId member) {
  const std::string_view id = state.nodeIdOf(member);
  return id.empty() ? "member " + hex64(member.value) : "node " + std::string(id);
}

// With everybody back who stays: nodes that are down count, so a failure alone never shrinks the cluster.
// Until then a live voter too many, also one that is drained, keeps its vote: fewer would bear fewer losses,
// and of a single voter's disk hangs all that was acknowledged.
std::size_t votersAtRest(const ConsensusView& consensus, const ClusterState& state, std::uint32_t maxVoters) {
  std::size_t willing = 0, declining = 0;
  for (const auto& entry : state.nodes) willing += mayGetVote(*entry.value) ? 1 : 0;
  for (const ConsensusMember& m : consensus.members) {
    const NodeRecord* node = m.vote == Vote::Voter ? state.findNode(m.member) : nullptr;
    declining += node != nullptr && node->nonVoter && staysInCluster(*node) ? 1 : 0;
  }
  return votersAmong(willing, declining, maxVoters);
}

// One that is far behind, or repairs its log, would not acknowledge. The leader is up, whatever the state
// says.
bool canWrite(const ConsensusView& consensus, const ClusterState& state, const ConsensusMember& member) {
  if (member.failsWrites) return false;
  if (member.member == consensus.leader) return true;
  // A removed node votes and acknowledges until the consensus lets it go.
  const NodeRecord* node = state.findNode(member.member);
  const bool lives =
      node == nullptr || (livenessOf(state, member.member) == Liveness::Live && !node->stopping);
  return member.contact == Contact::Heard && member.catchUp == CatchUp::CaughtUp && lives;
}

std::vector<MemberId> successorsOf(const ConsensusView& consensus, const ClusterState& state) {
  std::vector<MemberId> able;
  for (const ConsensusMember& m : consensus.members) {
    const NodeRecord* node = state.findNode(m.member);
    if (m.member != consensus.leader && (m.vote == Vote::Voter || consensus.quorumOutside) &&
        node != nullptr && staysInCluster(*node) && canWrite(consensus, state, m))
      able.push_back(m.member);
  }
  const auto declines = [&state](MemberId member) { return state.findNode(member)->nonVoter; };
  if (!consensus.quorumOutside && !std::ranges::all_of(able, declines)) std::erase_if(able, declines);
  return able;
}

CatchUp catchUpOf(LogIndex matchIndex, LogIndex commitIndex, std::optional<LogIndex> earlierCommit) {
  const bool lacksFew = matchIndex.value + kMaxLag >= commitIndex.value;
  const bool keepsUp = earlierCommit && matchIndex >= *earlierCommit;
  return matchIndex && (lacksFew || keepsUp) ? CatchUp::CaughtUp : CatchUp::Behind;
}

const ConsensusMember* ConsensusView::find(MemberId member) const {
  for (const ConsensusMember& m : members) {
    if (m.member == member) return &m;
  }
  return nullptr;
}

VoterChange nextVoterChange(const ConsensusView& consensus, const ClusterState& state,
                            std::uint32_t maxVoters) {
  // Replicated membership first: it says who belongs to the cluster at all.
  for (const auto& entry : state.nodes) {
    const NodeRecord& node = *entry.value;
    if (consensus.find(node.spec.member) || (!isLive(node.status) && !consensus.addsAbsentNodes)) continue;
    return {VoterChange::Kind::AddLearner, node.spec.member, "node " + node.spec.id + " joined"};
  }
  if (consensus.quorumOutside) return nextChangeWithoutVotes(consensus, state);

  const std::vector<Candidate> candidates = candidatesOf(consensus, state);
  const auto declining = static_cast<std::size_t>(
      std::ranges::count_if(candidates, [](const Candidate& c) { return c.node->nonVoter; }));
  const std::size_t wanted = votersAmong(candidates.size() - declining, declining, maxVoters);
  const std::vector<MemberId> target = chooseVoters(candidates, consensus.leader, wanted);
  VoterChange refused = none(kVotersAtRest);
  const auto consider = [&](VoterChange change) {
    if (change) return true;
    refused = change;
    return false;
  };

  // Promote before demoting: whoever is about to be replaced may still be needed. Also one that is down: it
  // may come back, and of those who are left one may lose its disk.
  bool heirsWait = false;
  for (const MemberId member : target) {
    if (consensus.find(member)->vote == Vote::Voter) continue;
    VoterChange change = promote(consensus, state, member, describeMember(state, member) + " has caught up");
    if (consider(change)) return change;
    heirsWait = true;
  }
  std::vector<const ConsensusMember*> surplus;
  const bool noneTooMany = votersOf(consensus, state).voters <= votersAtRest(consensus, state, maxVoters);
  const bool deadCost = quorumShrinksWithoutTheDead(consensus, state, target);
  // A voter that has just failed still counts as live, and a non-voter may have to stand in for it.
  const bool targetWrites = std::ranges::all_of(
      target, [&](MemberId member) { return canWrite(consensus, state, *consensus.find(member)); });
  for (const ConsensusMember& m : consensus.members) {
    const NodeRecord* node = state.findNode(m.member);
    const bool voterTooMany = m.vote == Vote::Voter && !contains(target, m.member);
    const bool standsIn = node && node->nonVoter && !targetWrites && canWrite(consensus, state, m);
    const bool needed =
        noneTooMany || (node && staysInCluster(*node) && (standsIn || moreToCome(consensus, state)));
    const bool spared =
        node && ((isLive(node->status) && needed) || (noneTooMany && (heirsWait || !deadCost)));
    if (!node || (voterTooMany && !spared)) surplus.push_back(&m);
    if (voterTooMany && spared && !mayGetVote(*node))
      consider(none(describeMember(state, m.member) + " keeps its vote until " + heirsOf(consensus, state) +
                    " can take it, or is removed"));
  }
  // Each step relies on those that go later. So the dead and the removed go first, then those that cannot
  // write, and then the leaving ones.
  std::ranges::stable_sort(surplus, {}, [&](const ConsensusMember* m) {
    const NodeRecord* node = state.findNode(m->member);
    return std::tuple(livenessOf(state, m->member) == Liveness::Live, canWrite(consensus, state, *m),
                      node != nullptr && staysInCluster(*node));
  });
  for (const ConsensusMember* m : surplus) {
    const bool removed = !state.findNode(m->member);
    const auto kind = removed ? VoterChange::Kind::Remove : VoterChange::Kind::Demote;
    VoterChange change = takeAway(consensus, state, *m, kind, whySurplus(state, m->member));
    if (consider(change)) return change;
  }
  return refused;
}

}  // namespace clusterkit
