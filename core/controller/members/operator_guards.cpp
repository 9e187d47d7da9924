#include "controller/members/operator_guards.hpp"

#include <algorithm>
#include <optional>
#include <unordered_set>

#include "base/text.hpp"
#include "cluster/model/copy_waits.hpp"

namespace clusterkit {
namespace {

// Counts the partitions of which no other live node has a copy.
std::size_t lastCopiesAt(MemberId member, const ClusterState& state) {
  std::size_t copies = 0;
  for (const PartitionId partition : state.partitions->ownedBy(member)) {
    const auto owners = state.partitions->ownersOf(partition);
    const bool elsewhere = std::any_of(owners.begin(), owners.end(), [&](MemberId owner) {
      const NodeRecord* other = state.findNode(owner);
      return owner != member && other && isLive(other->status) &&
             (!state.tracksCopies || (ownerWorks(state, owner) && state.holdsLiveCopy(owner, partition)));
    });
    copies += elsewhere ? 0 : 1;
  }
  return copies;
}

bool mayLeadNext(const ConsensusView& consensus, const ConsensusMember& member) {
  return member.member != consensus.leader && (member.vote == Vote::Voter || consensus.quorumOutside);
}

std::string whyNotTransferWithoutVotes(MemberId to, const ConsensusView& consensus,
                                       const ClusterState& state) {
  const auto able = [&](const ConsensusMember& m) {
    const NodeRecord* node = state.findNode(m.member);
    return (!to || m.member == to) && mayLeadNext(consensus, m) && node != nullptr && staysInCluster(*node) &&
           m.contact == Contact::Heard;
  };
  if (std::ranges::any_of(consensus.members, able)) return {};
  if (!to) return "no other node is up and stays in the cluster";
  const NodeRecord* node = state.findNode(to);
  return describeMember(state, to) +
         (node != nullptr && !staysInCluster(*node) ? " is drained" : " does not respond");
}

// Describes a member that a decision cannot rely on.
std::string describeUnfit(const ClusterState& state, const ConsensusMember& member) {
  const NodeRecord* node = state.findNode(member.member);
  const std::string name = describeMember(state, member.member);
  if (node == nullptr) return name + " is removed";
  if (!isLive(node->status)) return name + " is down";
  if (node->stopping) return name + " is stopping or restarting";
  if (member.contact == Contact::Silent) return name + " does not respond";
  if (member.failsWrites) return name + " cannot store writes; check its disk and its network";
  return name + (member.catchUp == CatchUp::Behind ? " is catching up" : " has not confirmed that it is up");
}

// `others` are the other nodes that are up and can write.
using OtherNodes = std::unordered_set<MemberId>;

// With an engine, any lease holder may become the leader. It takes a majority of them to replace a bad one.
std::optional<StopVerdict> leadershipObjection(MemberId stops, const OtherNodes& others,
                                               const ConsensusView& consensus, const ClusterState& state) {
  if (others.empty()) return StopVerdict::notNow("no other node could lead");
  std::vector<std::string> unfit;
  for (const MemberId holder : consensus.leaseHolders.value_or(std::vector<MemberId>())) {
    const NodeRecord* node = state.findNode(holder);
    const ConsensusMember* member = consensus.find(holder);
    if (holder != stops && !others.contains(holder) && member != nullptr && node != nullptr &&
        node->status != NodeStatus::Left)
      unfit.push_back(describeUnfit(state, *member));
  }
  if (unfit.size() < others.size()) return std::nullopt;
  return StopVerdict::notNow("a node that cannot serve could become the leader: " + joined(unfit));
}

std::optional<StopVerdict> quorumObjection(const NodeRecord& node, const OtherNodes& others,
                                           const ConsensusView& consensus, const ClusterState& state) {
  const MemberId member = node.spec.member;
  if (consensus.quorumOutside) return leadershipObjection(member, others, consensus, state);
  std::size_t voters = 0, remaining = 0;
  std::vector<std::string> unfit;
  for (const ConsensusMember& m : consensus.members) {
    if (m.vote != Vote::Voter) continue;
    ++voters;
    if (others.contains(m.member))
      ++remaining;
    else if (m.member != member)
      unfit.push_back(describeUnfit(state, m));
  }
  if (remaining > voters / 2) return std::nullopt;
  const bool isOnlyVoter = voters == 1 && unfit.empty();
  if (isOnlyVoter && hasOnlyNonVotersBeside(state, member))
    return StopVerdict::notEver(
        "it is the only voter, so writes stop until it is back; the other nodes have node.voter = false, so "
        "add nodes that may vote");
  if (isOnlyVoter && staysInCluster(node) && votersAtRest(consensus, state, state.facts->maxVoters) == 1)
    return StopVerdict::notEver(
        "it is the only voter, so writes stop until it is back; drain it first, or run three voters");
  return StopVerdict::notNow("only " + std::to_string(remaining) + " of " + std::to_string(voters) +
                             " voters could write, which is no quorum: " +
                             (unfit.empty() ? "the other nodes do not vote yet" : joined(unfit)));
}

std::optional<StopVerdict> partitionObjection(const NodeRecord& node, OtherNodes others,
                                              const ClusterState& state) {
  const MemberId member = node.spec.member;
  if (!state.canServe(member)) return std::nullopt;
  const bool runsApplication = !lacksApplication(state, node);
  std::erase_if(others, [&](MemberId other) {
    const NodeRecord& record = *state.findNode(other);
    return !state.canServe(other) || record.unverified ||
           (runsApplication && lacksApplication(state, record));
  });
  std::vector<PartitionId> last;
  auto record = state.copies.begin();  // The records and ownedBy() are both in the order of partitions.
  for (const PartitionId partition : state.partitions->ownedBy(member)) {
    while (record && record->value.partition < partition) ++record;
    const bool hasRecord = record && record->value.partition == partition;
    const std::span<const MemberId> inSync =
        hasRecord ? std::span<const MemberId>(record->value.whole) : state.partitions->ownersOf(partition);
    if (std::ranges::count(inSync, member) > 0 &&
        std::ranges::none_of(inSync, [&others](MemberId owner) { return others.contains(owner); }))
      last.push_back(partition);
  }
  if (last.empty()) return std::nullopt;
  const std::string which =
      toString(last.front()) + (last.size() > 1 ? " and " + std::to_string(last.size() - 1) + " more" : "");
  if (state.facts->replicationFactor == 1 && staysInCluster(node))
    return StopVerdict::notEver("it is the only owner of " + which +
                                ", because the replication factor is 1; drain it first");
  if (tracksStores(state) && state.stores.empty())
    return StopVerdict::notNow("it is the last in-sync owner of " + which +
                               ", because handoff is safe and no store or copy hook has started; start them, "
                               "or run clusterkit rebalance settings handoff=immediate");
  return StopVerdict::notNow(std::string("it is the last ") +
                             (isSafe(state) || state.tracksCopies ? "in-sync" : "live") + " owner of " +
                             which);
}

// Without handoffs, only the hooks know whether the other owners have their copies yet.
StopVerdict judgeHooks(const NodeRecord& node, const HookEvidence& hooks, const ClusterState& state) {
  StopVerdict permission = StopVerdict::permit("the other nodes can write, and no partition depends on it");
  if (isSafe(state) || !isLive(node.status)) return permission;
  const auto describe = [&state](const AwaitedSink& sink) {
    return (sink.sink.empty() ? "the sinks" : sink.sink) + " on " + std::string(state.nodeIdOf(sink.node));
  };
  const auto isElsewhere = [&node](const AwaitedSink& sink) { return sink.node != node.spec.member; };
  if (const auto silent = std::ranges::find_if(hooks.silentPrograms, isElsewhere);
      silent != hooks.silentPrograms.end())
    return StopVerdict::notNow(describe(*silent) +
                               " does not report, and has up to a minute to connect again");
  if (hooks.behind)
    return StopVerdict::notNow("hook sinks are still handling partition changes: " + describe(*hooks.behind) +
                               " has " + std::to_string(hooks.behind->backlog) + " left");
  // A refusal would last until a restart, and so forbid every restart if the hook fails on all nodes.
  if (const auto failed = std::ranges::find_if(hooks.failedHooks, isElsewhere);
      failed != hooks.failedHooks.end() && !state.tracksCopies)
    permission.reason += "; but a hook of " + describe(*failed) +
                         " has failed, so that node may lack data: run clusterkit check first";
  return permission;
}

}  // namespace

std::string whyNotRemove(MemberId member, RemoveNode::Consent consent, const ConsensusView& consensus,
                         const ClusterState& state) {
  const NodeRecord* node = state.findNode(member);
  if (node == nullptr) return "no such node";
  if (state.nodes.size() == 1) return "node " + node->spec.id + " is the last one";
  const std::size_t copies = lastCopiesAt(member, state);
  if (copies > 0 && consent == RemoveNode::Consent::KeepLastCopies)
    return "node " + node->spec.id + " has the last live copy of " + std::to_string(copies) +
           " partitions; drain it first, or consent with --lose-last-copies (lose_last_copies=true)";

  const ConsensusMember* inConsensus = consensus.find(member);
  if (inConsensus == nullptr || inConsensus->vote == Vote::Learner) return {};
  // A learner that has caught up takes the vote over before it is given up.
  std::size_t voters = 0, live = 0, promotable = 0;
  for (const ConsensusMember& m : consensus.members) {
    if (m.member == member) continue;
    const NodeRecord* other = state.findNode(m.member);
    const bool writes = other != nullptr && canWrite(consensus, state, m);
    if (m.vote == Vote::Learner && writes && mayGetVote(*other)) promotable = 1;
    if (m.vote == Vote::Learner || other == nullptr)
      continue;  // An earlier removal is about to take that vote.
    ++voters;
    live += writes ? 1 : 0;
  }
  if (live + promotable > (voters + promotable) / 2) return {};
  if (voters == 0 && hasOnlyNonVotersBeside(state, member))
    return "node " + node->spec.id +
           " is the only voter, and the other nodes have node.voter = false; add a node that may vote first";
  return "without node " + node->spec.id + " only " + std::to_string(live + promotable) + " of " +
         std::to_string(voters + promotable) + " voters would be live, and no quorum remains";
}

std::string whyNotTransfer(MemberId to, const ConsensusView& consensus, const ClusterState& state) {
  if (to && to == consensus.leader) return describeMember(state, to) + " leads already";
  const ConsensusMember* const member = consensus.find(to);
  if (member != nullptr && member->failsWrites) return describeUnfit(state, *member);
  if (consensus.quorumOutside) return whyNotTransferWithoutVotes(to, consensus, state);
  const auto votes = [&](const ConsensusMember& m) { return mayLeadNext(consensus, m); };
  if (!to) return std::ranges::any_of(consensus.members, votes) ? "" : "no other node has a vote";
  if (member != nullptr && votes(*member)) return {};
  const NodeRecord* node = state.findNode(to);
  return describeMember(state, to) + " has no vote" +
         (node != nullptr && node->nonVoter ? ", because it has node.voter = false" : "");
}

MemberId preferredSuccessor(const ConsensusView& consensus, const ClusterState& state) {
  const std::vector<MemberId> able = successorsOf(consensus, state);
  const auto candidates = std::ranges::count_if(consensus.members, [&](const ConsensusMember& m) {
    return mayLeadNext(consensus, m) && m.contact == Contact::Heard;
  });
  return able.empty() || std::ssize(able) == candidates ? MemberId() : able.front();
}

StopVerdict judgeStop(const NodeRecord& node, const ConsensusView& consensus, const ClusterState& state,
                      const StopEvidence& evidence) {
  if (state.nodes.size() == 1) return StopVerdict::notEver("it is the only node of the cluster");
  OtherNodes others;
  for (const ConsensusMember& m : consensus.members) {
    const NodeRecord* other = state.findNode(m.member);
    if (other != nullptr && m.member != node.spec.member && !other->stopping &&
        canWrite(consensus, state, m) && evidence.responds(*other))
      others.insert(m.member);
  }
  if (auto objection = quorumObjection(node, others, consensus, state)) return *std::move(objection);
  // The next configuration may need this node.
  if (nextVoterChange(consensus, state, state.facts->maxVoters))
    return StopVerdict::notNow("the membership is changing");
  const std::string wait = whyCopiesNeed(state, node.spec.member);
  if (auto objection = partitionObjection(node, std::move(others), state)) {
    if (!wait.empty()) objection->reason += "; " + wait;
    return *std::move(objection);
  }
  if (!wait.empty()) return StopVerdict::notNow(wait);
  return judgeHooks(node, evidence.hooks, state);
}

}  // namespace clusterkit
