#include <algorithm>

#include "cluster/model/command.hpp"
#include "cluster/model/copy_waits.hpp"
#include "controller/members/voter_balance.hpp"
#include "explain/copy_hooks.hpp"
#include "explain/explanation.hpp"
#include "explain/forecast.hpp"
#include "explain/past.hpp"
#include "explain/sentences.hpp"
#include "facade/application_health.hpp"

namespace clusterkit::explain {
namespace {

// What some moves mean for one node.
struct NodeGains {
  std::size_t gets = 0, gives = 0, leads = 0, yields = 0;

  // Returns false if the move does not concern the node.
  bool count(MemberId member, std::span<const MemberId> from, const Owners& to) {
    const bool had = std::ranges::count(from, member) > 0, has = std::ranges::count(to, member) > 0;
    const bool led = !from.empty() && from.front() == member, willLead = to.front() == member;
    gets += has && !had ? 1 : 0;
    gives += had && !has ? 1 : 0;
    leads += willLead && !led ? 1 : 0;
    yields += led && !willLead ? 1 : 0;
    return had != has || led != willLead;
  }
  std::string inWords() const {
    std::vector<std::string> parts;
    if (gets > 0) parts.push_back("gets " + copiesInWords(gets));
    if (gives > 0) parts.push_back("gives " + copiesInWords(gives) + " up");
    if (leads > 0) parts.push_back("becomes the primary of " + countOf(leads, "partition"));
    if (yields > 0) parts.push_back("stops being the primary of " + countOf(yields, "partition"));
    return listOf(parts);
  }
};

class NodeExplainer {
 public:
  NodeExplainer(const Situation& situation, const NodeRecord& node)
      : situation_(situation),
        state_(situation.state),
        forecast_(situation),
        node_(node),
        id_(node.spec.id),
        member_(node.spec.member),
        out_{id_, {}} {}

  Explanation explain() {
    addSummary();
    addRole();
    addShare();
    if (auto leader = waitForLeader(situation_)) out_.waiting.push_back(*std::move(leader));
    if (auto trouble = forecast_.troubleOf(node_)) out_.waiting.push_back(*std::move(trouble));
    if (std::ranges::count(situation_.news.fullDisks, member_) > 0)
      out_.waiting.push_back({"The disk of " + id_ + " is full, and it accepts no new log entries.",
                              std::nullopt, "Free up space on the file system of node.data_dir."});
    addServerData();
    addCopying();
    addMoves();
    if (node_.drainRequested && isLive(node_.status)) addDrain();
    return out_;
  }

 private:
  bool votes(MemberId member) const {
    const std::vector<MemberId> voters = situation_.membership.all(MemberKind::Voter);
    return std::ranges::count(voters, member) > 0;
  }
  static bool stays(const NodeRecord& node) {
    return !node.drainRequested && node.status != NodeStatus::Left;
  }
  static bool mayVote(const NodeRecord& node) { return stays(node) && !node.nonVoter; }

  void addSummary() {
    const PartitionMap& map = *state_.partitions;
    std::size_t primaries = 0;
    for (std::uint32_t p = 0; p < map.partitionCount(); ++p) {
      primaries += map.primaryOf(PartitionId(p)) == member_ ? 1 : 0;
      copies_ += map.owns(member_, PartitionId(p)) ? 1 : 0;
    }
    out_.summary =
        id_ + (node_.status == NodeStatus::Left ? " has left" : " is " + std::string(toString(node_.status)));
    if (isLive(node_.status) && situation_.silent.contains(member_)) out_.summary = id_ + " does not respond";
    out_.summary += copies_ == 0 ? ", and owns no partition."
                                 : ": it has copies of " + std::to_string(copies_) + " of " +
                                       countOf(map.partitionCount(), "partition") +
                                       ", and is the primary of " + std::to_string(primaries) + ".";
    if (!isLive(node_.status))
      out_.since = node_.absentSince;
    else if (node_.status != NodeStatus::Draining)
      out_.since = node_.lastSeenAt;
    else if (!node_.leaving)
      out_.since = timeOfLastAction(state_, DrainNode::name, id_);
  }

  void addRole() {
    const Membership& membership = situation_.membership;
    if (membership.leader == member_)
      out_.reasons.push_back(id_ + " is the leader, in term " + std::to_string(membership.term.value) + ".");
    if (membership.quorumOutside || node_.status == NodeStatus::Left) return;
    const std::size_t voters = membership.all(MemberKind::Voter).size();
    if (votes(member_)) {
      out_.reasons.push_back(voters == 1 ? id_ + " is the only voter: without it nothing can be written."
                                         : id_ + " is one of " + countOf(voters, "voter") + ".");
      if (node_.nonVoter)
        out_.reasons.push_back(id_ +
                               " has node.voter = false, and keeps its vote until the cluster can spare it.");
      return;
    }
    std::size_t staying = 0;
    for (const auto& entry : state_.nodes) staying += mayVote(*entry.value) ? 1 : 0;
    const std::size_t wanted = votersAmong(staying, state_.facts->maxVoters);
    const std::string learner = id_ + " is a learner, which receives the log and has no vote";
    if (node_.nonVoter)
      out_.reasons.push_back(learner + ": it has node.voter = false.");
    else if (!stays(node_))
      out_.reasons.push_back(learner + ": a drained node gives up its vote.");
    else if (voters < wanted)
      out_.reasons.push_back(learner + ": learners become voters when they have caught up, until there are " +
                             std::to_string(wanted) + ".");
    else
      out_.reasons.push_back(learner + ": the number of voters is odd, and " + countOf(staying, "node") +
                             " with max_voters=" + std::to_string(state_.facts->maxVoters) + " have " +
                             std::to_string(wanted) + ".");
  }

  void addShare() {
    if (node_.drainRequested)
      out_.reasons.push_back(node_.leaving ? id_ + " is stopping, and hands over its partitions first."
                                           : "An operator has drained " + id_ + "; clusterkit undrain " +
                                                 id_ + " cancels the drain.");
    else if (isLive(node_.status))
      out_.reasons.push_back(forecast_.shareOf(node_));
    if (!node_.spec.zone.empty())
      out_.reasons.push_back(id_ + " is in the zone " + node_.spec.zone + "; " +
                             countOf(forecast_.zonesThatMayOwn(), "zone") + " can take copies.");
    std::vector<PartitionId> pinned;
    for (const auto& entry : state_.pins)
      if (entry.value.node == id_) pinned.push_back(entry.value.partition);
    if (!pinned.empty())
      out_.reasons.push_back("An operator has pinned " + listOf(pinned) +
                             " to it; pins are part of its share.");
  }

  void addServerData() {
    std::vector<PartitionId> kept;
    for (const auto& entry : state_.gatherings)
      if (const PartitionId partition = entry.value.newest.partition;
          !state_.partitions->owns(member_, partition) && keepsData(state_, member_, partition))
        kept.push_back(partition);
    if (!kept.empty())
      out_.reasons.push_back(describeKeptData(id_, listOf(kept)));
    else if (hasUnknownData(state_, member_) && !announcesStarts(state_, node_))
      out_.reasons.push_back("If the server of " + id_ +
                             " had data before its node joined, clusterkit adopt merges it.");
  }

  void addCopying() {
    for (const CopyWait& wait : copyWaits(state_))
      if (wait.node == id_ || state_.findNode(member_)->drainRequested)
        out_.waiting.push_back(waitForCopy(wait));
    if (state_.tracksCopies) return;
    std::vector<PartitionId> awaited, only;
    std::optional<WallTime> since;
    for (const auto& entry : state_.handoffs) {
      if (isSafe(state_) || std::ranges::count(entry.value.waiting, member_) == 0) continue;
      awaited.push_back(entry.value.partition);
      since = std::min(since.value_or(WallTime::max()), entry.value.startedAt);
    }
    std::optional<LogIndex> oldest;
    for (const auto& entry : state_.copies) {
      if (entry.value.whole == Owners{member_} && !state_.canServe(member_))
        only.push_back(entry.value.partition);
      for (const FillingOwner& copier : entry.value.filling) {
        if (copier.member != member_) continue;
        awaited.push_back(entry.value.partition);
        oldest = std::min(oldest.value_or(copier.order), copier.order);
      }
    }
    if (!only.empty())
      out_.reasons.push_back("Only " + id_ + " has all writes of " + listOf(only) +
                             ": offline until it is back.");
    if (awaited.empty()) return;
    if (oldest) since = timeOfEntry(state_, *oldest);
    if (facade::usesCopyHooks(state_))
      return out_.waiting.push_back(waitForHook(state_, member_, "copy " + listOf(awaited), since));
    const auto missingHook = waitForFirstHook(state_);
    if (missingHook) out_.waiting.push_back(*missingHook);
    out_.waiting.push_back(
        {id_ + " has not reported a complete copy of " + listOf(awaited) + " yet.", since,
         missingHook ? "" : "If it takes too long, check the application on " + id_ + "."});
  }

  void addMoves() {
    NodeGains running, pending, planned;
    bool runs = false;
    for (const auto& entry : state_.handoffs)
      runs = running.count(member_, state_.partitions->ownersOf(entry.value.partition), entry.value.target) ||
             runs;
    if (runs)
      out_.waiting.push_back(
          {"When the handoffs in progress have ended, " + id_ + " " + running.inWords() + ".",
           state_.rebalance->startedAt, "clusterkit rebalance show lists the nodes that are still copying."});
    const OwnerChange* nextPending = nullptr;
    for (const auto& entry : state_.pendingMoves)
      if (pending.count(member_, state_.partitions->ownersOf(entry.value.partition), entry.value.owners) &&
          nextPending == nullptr)
        nextPending = &entry.value;
    if (nextPending != nullptr)
      out_.waiting.push_back(forecast_.waitForTurn(
          *nextPending, "In the rest of " +
                            rebalanceInWords(state_.rebalance->trigger, state_.rebalance->triggerNode) +
                            ", " + id_ + " " + pending.inWords() + "."));
    const Move* nextPlanned = nullptr;
    for (const Move& move : forecast_.plan().moves)
      if (planned.count(member_, move.from, move.to) &&
          (nextPlanned == nullptr || move.to.front() == member_))
        nextPlanned = &move;
    if (nextPlanned != nullptr)
      out_.waiting.push_back(forecast_.waitForPlan(
          *nextPlanned, "In the next rebalance " + id_ + " " + planned.inWords() + "."));
    moves_ = runs || nextPending != nullptr || nextPlanned != nullptr;
    // A new or draining node also waits for a rebalance that does not concern it.
    if (moves_ || !isLive(node_.status) || !(node_.drainRequested || (copies_ == 0 && state_.rebalance)))
      return;
    if (const auto wait =
            forecast_.waitForSink(state_.rebalance ? "The running rebalance" : "The drain", out_.since))
      out_.waiting.push_back(*wait);
  }

  void addDrain() {
    if (copies_ > 0 && !moves_) {
      const bool later = state_.rebalance.has_value();
      out_.waiting.push_back({id_ + " still has " + copiesInWords(copies_) +
                                  (later ? ", which go after the rebalance that is " +
                                               std::string(toString(state_.rebalance->phase)) + " now."
                                         : " that no other node can take now."),
                              out_.since,
                              later ? "clusterkit rebalance show shows its progress."
                                    : "clusterkit check shows what the cluster lacks."});
    }
    if (copies_ > 0 || !votes(member_)) return;
    std::vector<NodeId> successors;
    for (const auto& entry : state_.nodes)
      if (mayVote(*entry.value) && !votes(entry.value->spec.member) && !isPlaceable(entry.value->status))
        successors.push_back(entry.key);
    if (hasOnlyNonVotersBeside(state_, member_))
      out_.waiting.push_back(
          {id_ + " is empty, and keeps its vote because the other nodes have node.voter = false.", out_.since,
           "Add a node that may vote."});
    else if (successors.empty())
      out_.waiting.push_back({id_ + " is empty. It leaves when the other voters have a majority without it.",
                              out_.since, "clusterkit check shows the voters."});
    else
      out_.waiting.push_back({id_ + " is empty, and keeps its vote until another node can take it.",
                              out_.since, "Start or remove " + listOf(successors) + "."});
  }

  const Situation& situation_;
  const ClusterState& state_;
  const Forecast forecast_;
  const NodeRecord& node_;
  const NodeId& id_;
  const MemberId member_;
  Explanation out_;
  std::size_t copies_ = 0;
  bool moves_ = false;  // some move concerns the node
};

}  // namespace

Explanation explainNode(const Situation& situation, const NodeRecord& node) {
  return NodeExplainer(situation, node).explain();
}

}  // namespace clusterkit::explain
