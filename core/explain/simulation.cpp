#include "explain/simulation.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>

#include "base/text.hpp"
#include "explain/dry_run.hpp"
#include "explain/sentences.hpp"

namespace clusterkit::explain {
namespace {

constexpr Duration kMinNotedWait = std::chrono::seconds(1);

const NodeRecord& knownNode(const ClusterState& state, const NodeId& id) {
  const NodeRecord* node = state.findNode(id);
  if (node == nullptr) throw std::invalid_argument(noSuch("node", id, nodeIds(state)));
  return *node;
}

std::set<MemberId> failingMembers(const ClusterState& state, const WhatIf& changes) {
  std::set<MemberId> members;
  for (const NodeId& id : changes.fail) members.insert(knownNode(state, id).spec.member);
  std::map<std::string, std::vector<MemberId>> zones;
  for (const auto& entry : state.nodes)
    if (!entry.value->spec.zone.empty()) zones[entry.value->spec.zone].push_back(entry.value->spec.member);
  for (const std::string& zone : changes.failZones) {
    if (!zones.contains(zone)) {
      std::vector<std::string> names;
      names.reserve(zones.size());
      for (const auto& known : zones) names.push_back(known.first);
      throw std::invalid_argument(noSuch("zone", zone, names));
    }
    members.insert(zones[zone].begin(), zones[zone].end());
  }
  return members;
}

void checkNames(const ClusterState& state, const WhatIf& changes) {
  if (changes.add.size() + changes.remove.size() > kMaxChangedNodes)
    throw std::invalid_argument("at most " + std::to_string(kMaxChangedNodes) +
                                " nodes may be added and removed");
  std::set<NodeId> named;
  const auto once = [&named](const NodeId& id) {
    if (!named.insert(id).second) throw std::invalid_argument("node " + inQuotes(id) + " is named twice");
  };
  for (const NodeId& id : changes.remove) once(knownNode(state, id).spec.id);
  for (const WhatIf::NewNode& node : changes.add) {
    if (state.findNode(node.id) != nullptr)
      throw std::invalid_argument("there is a node " + inQuotes(node.id) + " already");
    once(node.id);
  }
}

std::size_t copiesMadeBetween(const PartitionMap& before, const PartitionMap& after) {
  std::size_t copies = 0;
  for (PartitionId partition; after.contains(partition); ++partition.value)
    for (const MemberId owner : after.ownersOf(partition)) copies += before.owns(owner, partition) ? 0 : 1;
  return copies;
}

// The wait is rounded down first, so that the rebalance's delay does not turn 30m into 31m.
std::string inAbout(Duration wait) {
  using std::chrono::floor, std::chrono::minutes, std::chrono::seconds;
  return whenFrom({}, WallTime() + (wait > minutes(2) ? floor<minutes>(wait) : floor<seconds>(wait)));
}

class Simulator {
 public:
  Simulator(const Situation& situation, const WhatIf& changes, const std::function<bool()>& goesOn)
      : situation_(situation),
        live_(situation.state),
        changes_(changes),
        failing_(failingMembers(live_, changes)),
        dryRun_(situation, failing_, goesOn) {}

  Simulation run() {
    listNodes();
    notePresent();
    if (dryRun_.hasLeader()) {
      dryRun_.noticeDeaths();
      for (const WhatIf::NewNode& node : changes_.add) add(node);
      for (const NodeId& id : changes_.remove) remove(*live_.findNode(id));
    }
    findRisk();
    if (dryRun_.hasLeader() && !dryRun_.runToRest())
      say("The simulation was cut short: more moves would follow.");
    compare();
    noteRisk();
    noteWaits();
    if (dryRun_.hasLeader())
      noteEnd();
    else
      noteLostMajority();
    for (auto& [id, node] : nodes_) out_.nodes.push_back(std::move(node));
    return std::move(out_);
  }

 private:
  void say(std::string finding) { out_.findings.push_back(std::move(finding)); }

  void listNodes() {
    for (const auto& entry : live_.nodes) {
      const NodeSpec& spec = entry.value->spec;
      nodes_[spec.id] = {spec.id, spec.zone, spec.weight, failing_.contains(spec.member) ? "failed" : ""};
    }
  }

  void notePresent() {
    if (!situation_.membership.leader) say("This node knows no leader, so its partition map may be stale.");
    if (isPaused(live_))
      say("A rebalance is paused: no copy moves until clusterkit rebalance resume. The moves include the "
          "rest "
          "of it.");
    else if (live_.rebalance)
      say("A rebalance is running: the moves include the rest of it.");
    std::vector<NodeId> down, silent;
    for (const auto& entry : live_.nodes) {
      if (entry.value->status == NodeStatus::Down) down.push_back(entry.key);
      if (situation_.isSilent(*entry.value)) silent.push_back(entry.key);
    }
    if (!down.empty()) say("Down now, and assumed to stay down: " + listOf(down) + ".");
    if (!silent.empty()) say("Not responding now, and assumed to have failed: " + listOf(silent) + ".");
  }

  void add(const WhatIf::NewNode& node) {
    const ClusterState& state = dryRun_.state();
    NodeSpec spec;
    spec.id = node.id;
    spec.zone = node.zone;
    spec.weight = node.weight;
    spec.version = versionWithLevel("0", kNewestLevel);
    do spec.member = MemberId(++lastMember_);
    while (state.findNode(spec.member) != nullptr ||
           state.tombstones.find(BigEndianKey(spec.member)) != nullptr);
    if (const Outcome outcome = dryRun_.addNode(spec); !outcome.applied())
      throw std::invalid_argument(outcome.message);
    nodes_[node.id] = {node.id, node.zone, node.weight, "added"};
  }

  // Returns why the removal is refused, or an empty string if the node was removed.
  std::string tryToRemove(MemberId member, RemoveNode::Consent consent) {
    if (std::string why = dryRun_.whyNotRemove(member, consent); !why.empty()) return why;
    const Outcome outcome = dryRun_.apply(RemoveNode{member, LeaveReason::RemovedByAdmin, consent});
    return outcome.applied() ? "" : outcome.message;
  }

  // If the removal is refused because of last copies, this does what the operator would have to do.
  void remove(const NodeRecord& node) {
    using Consent = RemoveNode::Consent;
    const MemberId member = node.spec.member;
    const NodeId& id = node.spec.id;
    if (const std::string why = tryToRemove(member, Consent::KeepLastCopies); !why.empty()) {
      const std::string refused = "clusterkit remove " + id + " would be refused: " + why + ".";
      const bool forCopies = dryRun_.whyNotRemove(member, Consent::LoseLastCopies).empty();
      if (forCopies && dryRun_.isAlive(member) && dryRun_.apply(DrainNode{member}).applied())
        say(refused + " The moves are those of clusterkit drain " + id + ".");
      else if (forCopies && !dryRun_.isAlive(member) && tryToRemove(member, Consent::LoseLastCopies).empty())
        say(refused + " The moves are those with that consent.");
      else
        return say(refused);
    }
    nodes_[id].change = "removed";
  }

  void findRisk() {
    const ClusterState& state = dryRun_.state();
    for (std::uint32_t p = 0; p < state.partitions->partitionCount(); ++p) {
      const PartitionId partition(p);
      const auto live = std::ranges::count_if(state.partitions->ownersOf(partition), [&](MemberId owner) {
        return dryRun_.isAlive(owner) && state.holdsLiveCopy(owner, partition);
      });
      if (live == 0) {
        out_.offline.push_back(partition);
        (state.partitions->ownersOf(partition).empty() ? ownerless_ : waiting_).push_back(partition);
      }
      if (live == 1 && state.facts->replicationFactor > 1) out_.lastCopies.push_back(partition);
    }
  }

  void noteRisk() {
    if (!ownerless_.empty())
      say(countOf(ownerless_.size(), "partition") + " would have no owner left (" + listOf(ownerless_) +
          "). Their data is lost.");
    if (!waiting_.empty())
      say(countOf(waiting_.size(), "partition") + " would have no live copy (" + listOf(waiting_) + "). " +
          describeOfflinePartitions());
    if (!out_.lastCopies.empty())
      say(countOf(out_.lastCopies.size(), "partition") + " would have only one live copy (" +
          listOf(out_.lastCopies) + "): until more are made, one more failure loses data.");
  }

  std::string describeOfflinePartitions() const {
    if (!dryRun_.hasLeader()) return "They are offline until an owner is back.";
    const auto isGivenAway = [this](const PartitionMap& map) {
      return std::ranges::any_of(waiting_, [&](PartitionId partition) {
        const MemberId primary = map.primaryOf(partition);
        return dryRun_.isAlive(primary) && dryRun_.state().holdsLiveCopy(primary, partition);
      });
    };
    if (!isGivenAway(*dryRun_.state().partitions))
      return isSafe(live_) || live_.tracksCopies
                 ? "They wait for an owner that has all writes, or for clusterkit promote."
                 : "They are offline until an owner is back.";
    const Duration wait = waitUntil(isGivenAway);
    return (wait < kMinNotedWait ? "At once" : "Unless an owner is back " + inAbout(wait)) +
           ", they go to other nodes without their data.";
  }

  // Returns how long the dry run has waited before its map first had this property.
  Duration waitUntil(const std::function<bool(const PartitionMap&)>& holds) const {
    Duration wait{};
    for (const DryRun::Pause& pause : dryRun_.pauses()) {
      if (holds(*pause.map)) break;
      wait = pause.end;
    }
    return wait;
  }

  void noteWaits() {
    if (out_.copiesMoved == 0) return;
    out_.firstCopyAfter =
        waitUntil([this](const PartitionMap& map) { return copiesMadeBetween(*live_.partitions, map) > 0; });
    for (const DryRun::Pause& pause : dryRun_.pauses() | std::views::reverse) {
      if (pause.massFailure.empty()) continue;
      std::vector<NodeId> lost = idsOf(live_, pause.massFailure);
      std::ranges::sort(lost);
      if (const std::size_t late = copiesMadeBetween(*pause.map, *dryRun_.state().partitions); late > 0)
        say("The loss of " + listOf(lost) + " is a mass failure: " + copiesInWords(late) +
            " would wait for mass_failure_grace, which ends " + inAbout(pause.end) +
            ". After the grace period, clusterkit rebalance ends the wait.");
      return;
    }
  }

  std::string describeCopies() const {
    if (out_.copiesMoved == 0) return "No copy would be made";
    const std::string copies = copiesInWords(out_.copiesMoved) + " would be made";
    if (isPaused(live_)) return copies + " once the rebalance is resumed";
    if (out_.firstCopyAfter < kMinNotedWait) return copies;
    return copies + ", starting " + inAbout(out_.firstCopyAfter);
  }

  void compare() {
    const ClusterState& end = dryRun_.state();
    const auto count = [this](const std::vector<NodeId>& owners, Simulation::Share Simulation::Node::*when) {
      if (!owners.empty()) ++(nodes_[owners.front()].*when).primaries;
      for (const NodeId& id : owners) ++(nodes_[id].*when).copies;
    };
    for (std::uint32_t p = 0; p < live_.partitions->partitionCount(); ++p) {
      const PartitionId partition(p);
      Simulation::Move move{partition, idsOf(live_, live_.partitions->ownersOf(partition)),
                            idsOf(end, end.partitions->ownersOf(partition))};
      count(move.from, &Simulation::Node::before);
      count(move.to, &Simulation::Node::after);
      if (move.from != move.to) out_.moves.push_back(std::move(move));
    }
    out_.copiesMoved = copiesMadeBetween(*live_.partitions, *end.partitions);
  }

  void noteLostMajority() {
    std::size_t headless = 0;
    for (std::uint32_t p = 0; p < live_.partitions->partitionCount(); ++p)
      headless += dryRun_.isAlive(live_.partitions->primaryOf(PartitionId(p))) ? 0 : 1;
    out_.summary =
        situation_.membership.quorumOutside
            ? "No node would be left."
            : "No majority of the voters would be left: nothing could be written, and no owner would change.";
    if (!out_.offline.empty())
      out_.summary += " " + countOf(out_.offline.size(), "partition") + " would be offline.";
    say("Without a leader there is no failover: " + countOf(headless, "partition") +
        " would have a dead primary until enough nodes are back, or until clusterkit recover.");
    if (!changes_.add.empty() || !changes_.remove.empty())
      say("Without a leader no node can be added or removed.");
  }

  void noteEnd() {
    const auto changesPrimary = [](const Simulation::Move& move) {
      return !move.to.empty() && (move.from.empty() || move.from.front() != move.to.front());
    };
    const auto primaries = static_cast<std::size_t>(std::ranges::count_if(out_.moves, changesPrimary));
    out_.summary = out_.moves.empty() ? "No owner would change"
                                      : describeCopies() + ", and " + countOf(primaries, "partition") +
                                            " would get another primary";
    if (!ownerless_.empty())
      out_.summary += "; the data of " + countOf(ownerless_.size(), "partition") + " would be lost";
    if (!waiting_.empty())
      out_.summary += "; " + countOf(waiting_.size(), "partition") + " would be offline.";
    else if (!ownerless_.empty())
      out_.summary += ".";
    else if (!out_.lastCopies.empty())
      out_.summary += "; " + countOf(out_.lastCopies.size(), "partition") + " would be down to one copy.";
    else
      out_.summary += "; no data would be at risk.";
    noteCopies();
    noteVoters();
  }

  void noteCopies() {
    const ClusterState& end = dryRun_.state();
    const auto zoneOf = [&end](MemberId member) { return end.findNode(member)->spec.zone; };
    std::set<std::string> zones;
    for (const auto& entry : end.nodes)
      if (isPlaceable(entry.value->status)) zones.insert(entry.value->spec.zone);
    std::size_t inOneZone = 0;
    for (std::uint32_t p = 0; p < end.partitions->partitionCount(); ++p) {
      const auto owners = end.partitions->ownersOf(PartitionId(p));
      const auto besideFirst = [&](MemberId owner) { return zoneOf(owner) == zoneOf(owners.front()); };
      inOneZone += zones.size() > 1 && owners.size() > 1 && std::ranges::all_of(owners, besideFirst) ? 1 : 0;
    }
    if (const std::size_t few = computeHealth(end).partitionsUnderReplicated; few > 0)
      say("In the end " + countOf(few, "partition") + " would still have fewer than " +
          copiesInWords(end.facts->replicationFactor) + ".");
    if (inOneZone > 0)
      say("In the end " + countOf(inOneZone, "partition") + " would have all copies in one zone.");
  }

  void noteVoters() {
    std::size_t voters = 0, live = 0;
    for (const ConsensusMember& member : dryRun_.consensus().members) {
      voters += member.vote == Vote::Voter ? 1 : 0;
      live += member.vote == Vote::Voter && dryRun_.isAlive(member.member) ? 1 : 0;
    }
    if (voters == 0 || (live == voters && voters == situation_.membership.all(MemberKind::Voter).size()))
      return;
    const std::size_t spare = live - std::min(live, voters / 2 + 1);
    say("In the end " + std::to_string(live) + " of " + countOf(voters, "voter") + " would run, and " +
        (spare == 0 ? "none" : std::to_string(spare)) + " of them could fail.");
  }

  const Situation& situation_;
  const ClusterState& live_;
  const WhatIf& changes_;
  const std::set<MemberId> failing_;
  DryRun dryRun_;
  std::map<NodeId, Simulation::Node> nodes_;
  std::vector<PartitionId> ownerless_;  // the offline partitions that have no owner left
  std::vector<PartitionId> waiting_;    // the other offline partitions
  std::uint64_t lastMember_ = 0;
  Simulation out_;
};

}  // namespace

Simulation simulate(const Situation& situation, const WhatIf& changes, const std::function<bool()>& goesOn) {
  checkNames(situation.state, changes);
  return Simulator(situation, changes, goesOn).run();
}

}  // namespace clusterkit::explain
