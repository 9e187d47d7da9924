#include "explain/forecast.hpp"

#include <algorithm>
#include <set>

#include "base/units.hpp"
#include "cluster/model/command.hpp"
#include "controller/cancellation.hpp"
#include "controller/placement_view.hpp"
#include "controller/primaries/primary_return.hpp"
#include "controller/rebalancer.hpp"
#include "explain/past.hpp"
#include "explain/sentences.hpp"
#include "facade/cluster_health.hpp"

namespace clusterkit::explain {
namespace {

bool mayOwn(const PlacementNode& node) { return node.standing == NodeStanding::Available && node.weight > 0; }

bool changesCopies(const Move& move) { return !move.added().empty() || !move.removed().empty(); }

bool lastWasCancelled(const ClusterState& state) {
  return state.lastRebalance && state.lastRebalance->outcome == RebalanceOutcome::Cancelled;
}

std::optional<WallTime> brakedUntil(const Situation& situation, const NodeRecord& node) {
  const auto& failure = situation.news.massFailure;
  if (!failure || std::ranges::count(failure->nodes, node.spec.member) == 0) return std::nullopt;
  return failure->until;
}

std::vector<NodeId> nodesThatAre(const ClusterState& state, NodeStatus status) {
  std::vector<NodeId> ids;
  for (const auto& entry : state.nodes)
    if (entry.value->status == status) ids.push_back(entry.key);
  return ids;
}

}  // namespace

std::optional<Wait> waitForLeader(const Situation& situation) {
  if (situation.membership.leader) return std::nullopt;
  return Wait{
      "This node knows no leader. Without a leader no owner changes, and this node's view may be stale.",
      std::nullopt, "clusterkit check shows what the cluster lacks."};
}

WallTime countedFrom(const ClusterState& state, WallTime since) {
  return state.leader ? std::max(since, state.leader->electedAt) : since;
}

// Builds the nodes as the leader's rebalancer sees them, with the state's timestamps in place of the leader's
// clock.
Forecast::Forecast(const Situation& situation)
    : situation_(situation),
      state_(situation.state),
      policy_(state_.rebalancePolicy.value_or(RebalancePolicy())) {
  Absences absences;
  absences.observe(state_, policy_.follow, {});
  nodes_ = placementNodes(state_, absences, FlapDamping(), Duration::max(), {});
  std::erase_if(nodes_,
                [this](const PlacementNode& node) { return graceIsOver(*state_.findNode(node.member)); });
  std::vector<PlacementNode> serving = nodes_;
  for (const HeldNode& held : situation.news.heldBack) {
    for (std::size_t n = 0; n < nodes_.size(); ++n) {
      if (nodes_[n].member != held.node || nodes_[n].standing != NodeStanding::Available) continue;
      nodes_[n].standing = NodeStanding::Absent;
      serving[n].standing = NodeStanding::Leaving;
      serving[n].heldBack = true;
    }
  }
  const PlacementStrategy* strategy = findPlacementStrategy(state_.facts->strategy);
  if (strategy == nullptr || state_.rebalance) return;
  plan_ = *situation.plans({AssignedMap().update(state_), strategy, state_.facts->replicationFactor, nodes_,
                            serving, zonePriorityOf(state_)});
  if (recordsHooks(state_)) plan_ = withoutWaiting(state_, plan_);
  std::erase_if(plan_.moves, [this](const Move& move) {
    return move.to.empty() ||
           (tracksStores(state_) && !move.from.empty() && state_.copiesOf(move.partition).whole().empty());
  });
}

bool Forecast::graceIsOver(const NodeRecord& node) const {
  return !isLive(node.status) && !brakedUntil(situation_, node) &&
         situation_.now >= countedFrom(state_, node.absentSince) + policy_.grace;
}

std::size_t Forecast::nodesThatMayOwn() const {
  return static_cast<std::size_t>(std::ranges::count_if(nodes_, mayOwn));
}

std::size_t Forecast::zonesThatMayOwn() const {
  std::set<std::string> zones;
  for (const PlacementNode& node : nodes_)
    if (mayOwn(node)) zones.insert(node.zone);
  return zones.size();
}

bool Forecast::zonesOutrankShares() const {
  return zonePriorityOf(state_) == ZonePriority::Survival && state_.facts->replicationFactor > 1 &&
         zonesThatMayOwn() > 1;
}

std::string Forecast::shareOf(const NodeRecord& node) const {
  const std::string& id = node.spec.id;
  if (node.spec.weight == 0) return id + " has weight 0, so it is assigned no partitions.";
  if (state_.facts->strategy != "balanced")
    return "The strategy " + state_.facts->strategy +
           " orders the nodes for each partition by a hash of their ids, so shares are not even." +
           preferenceFor(node);
  std::uint64_t total = node.spec.weight;
  for (const PlacementNode& other : nodes_) total += mayOwn(other) && other.id != id ? other.weight : 0;
  return "Each node gets its share by weight, with as few moves as possible: " + id + " has weight " +
         std::to_string(node.spec.weight) + " of " + std::to_string(total) + "." +
         (zonesOutrankShares() ? " Keeping each partition in two zones comes before the shares." : "") +
         preferenceFor(node);
}

// Returns a sentence with a leading space if only some of the nodes have the followed service.
std::string Forecast::preferenceFor(const NodeRecord& node) const {
  const auto lacksIt = [this](const PlacementNode& other) {
    return other.lacksService && other.weight > 0 && state_.isLiveMember(other.member);
  };
  const auto hasIt = [](const PlacementNode& other) { return mayOwn(other) && !other.lacksService; };
  if (std::ranges::none_of(nodes_, lacksIt) || std::ranges::none_of(nodes_, hasIt)) return "";
  if (lacksService(state_, node))
    return " But " + node.spec.id + " does not have the service " + policy_.follow +
           ", so it is primary only where no owner with that service can be.";
  return " Owners with the service " + policy_.follow + " are primary in preference to those without it.";
}

Wait Forecast::waitForAbsent(const NodeRecord& node) const {
  const std::string& id = node.spec.id;
  if (node.status == NodeStatus::Left)
    return {id + " has left the cluster on purpose.", node.absentSince,
            "Start it again or run clusterkit undrain " + id + "; clusterkit remove " + id +
                " removes it permanently."};
  if (const auto until = brakedUntil(situation_, node))
    return {id +
                " is down. Many nodes failed together, so it keeps its copies for mass_failure_grace, which "
                "ends " +
                whenFrom(situation_.now, *until) + ".",
            node.absentSince,
            "Start the nodes again, or run clusterkit rebalance to replace their copies now."};
  std::string what = id + " is down.";
  if (!state_.partitions->ownsAny(node.spec.member))
    what += " It owns nothing, and gets its share when it is back.";
  else if (!state_.rebalancePolicy || !situation_.membership.leader)
    what += " It keeps its copies until a leader has timed its grace period.";
  else if (graceIsOver(node))
    what += " Its grace period of " + formatDuration(policy_.grace) + " is over.";
  else
    what += " It keeps its copies for the grace period of " + formatDuration(policy_.grace) +
            ", which ends " +
            whenFrom(situation_.now, countedFrom(state_, node.absentSince) + policy_.grace) + ".";
  return {what, node.absentSince,
          "Start " + id + " again, or run clusterkit remove " + id + " if it is lost."};
}

std::optional<Wait> Forecast::troubleOf(const NodeRecord& node) const {
  const std::string& id = node.spec.id;
  if (!isLive(node.status)) return waitForAbsent(node);
  if (node.status == NodeStatus::Suspect)
    return Wait{id + " does not respond to the leader. It keeps its partitions until other nodes cannot "
                     "reach it either.",
                node.lastSeenAt, "Check its process and the network."};
  if (situation_.isSilent(node))
    return Wait{id + " does not respond to this node, and only a leader can mark it as down.", std::nullopt,
                "Check its process and the network."};
  if (node.status == NodeStatus::Joining)
    return Wait{id + " is joining: it is assigned nothing until it has caught up with the log.",
                node.lastSeenAt, "clusterkit check shows how far behind it is."};
  if (!storeWorks(state_, node.spec.member) && reportsForItself(state_.findStore(node.spec.member)))
    return Wait{
        id + " is assigned nothing, because " + problemOf(state_, *state_.findStore(node.spec.member)) + ".",
        std::nullopt, "clusterkit stores lists the application stores."};
  const auto none = facade::whyNoPartitions(state_, node, situation_.news);
  if (!none) return std::nullopt;
  if (none->until)
    return Wait{id + " is assigned nothing new, because " + none->reason + ". That ends " +
                whenFrom(situation_.now, *none->until) + "."};
  return Wait{
      id + " gives its primaries away, and after the grace period its copies, because " + none->reason + ".",
      std::nullopt, "clusterkit service list " + policy_.follow + " shows the check."};
}

// The leader plans again as soon as nodes, pins or settings change.
bool Forecast::isCancelled() const {
  const auto& last = state_.lastRebalance;
  if (!lastWasCancelled(state_) || hasChangedSince(state_, *last)) return false;
  for (const auto& node : state_.nodes)
    if (std::max(node.value->absentSince, node.value->lastSeenAt) > last->finishedAt) return false;
  return true;
}

Wait Forecast::waitForPlan(const Move& move, const std::string& what) const {
  for (const MemberId server : leftBehindOn(state_, move.partition))
    if (state_.facts->replicationFactor == 1 && std::ranges::count(move.added(), server) > 0)
      return {what + " But " + toString(move.partition) + " has left data behind on " +
                  NodeId(state_.nodeIdOf(server)) + ", which a move would overwrite.",
              std::nullopt, "clusterkit adopt merges it."};
  if (isCancelled())
    return {what +
                " But the last rebalance was cancelled, and the next one begins only when nodes, pins or "
                "settings change.",
            state_.lastRebalance->finishedAt, "clusterkit rebalance starts it now."};
  if (std::ranges::none_of(plan_.moves, changesCopies)) return waitForPrimary(move, what);
  for (const NodeStatus status : {NodeStatus::Suspect, NodeStatus::Joining})
    if (const auto ids = nodesThatAre(state_, status); !ids.empty())
      return {what + " The rebalance waits a moment for " + listOf(ids) + " (" +
              std::string(toString(status)) + ")."};
  // The state does not tell whether a drain, a pin or a setting came before the cancellation or after it.
  const std::string unless =
      lastWasCancelled(state_) ? ", unless an operator has cancelled a rebalance since the last change" : "";
  return {what + " The rebalance begins when the nodes have not changed for " +
              formatDuration(policy_.delay) + unless + ".",
          std::nullopt, "clusterkit rebalance plan shows all its moves."};
}

// This mirrors PrimaryReturn::dueAt().
Wait Forecast::waitForPrimary(const Move& move, const std::string& what) const {
  const NodeRecord& successor = *state_.findNode(move.to.front());
  const std::string now = "clusterkit rebalance does it now.";
  const auto isWhole = [&](MemberId owner) { return state_.holdsLiveCopy(owner, move.partition); };
  if (!move.changesPrimary()) return {what + " Only the order of the replicas changes.", std::nullopt, now};
  if (isSafe(state_) && !std::ranges::all_of(move.to, isWhole))
    return {what + " With handoff = safe a primary moves back only while all owners are in sync."};
  if (isForNewPin(state_, move)) return {what + " The rebalance for the new pin begins in a moment."};
  const PrimaryPin* pin = state_.findPin(move.partition);
  const bool pinned = pin != nullptr && pin->node == successor.spec.id;
  for (const PlacementNode& node : nodes_)
    if (!pinned && !state_.isLiveMember(node.member))
      return {what + " But primaries are not evened out while " + node.id +
                  " is away within its grace period, and the plan may change then.",
              state_.findNode(node.member)->absentSince, now};
  const Duration wait = pinned && policy_.evenAfter == Duration{} ? kDefaultEvenAfter : policy_.evenAfter;
  if (wait == Duration{})
    return {what + " But primaries do not move back automatically: even_after is off.", std::nullopt,
            "clusterkit rebalance does it now; clusterkit rebalance settings even_after=1m enables it."};
  const WallTime since = countedFrom(state_, successor.lastSeenAt);
  return {what + " That happens when " + successor.spec.id + " has been up and in sync for " +
              formatDuration(wait) + " (even_after), at the earliest " +
              whenFrom(situation_.now, since + wait) + ".",
          since, now};
}

std::optional<Wait> Forecast::waitForSink(const std::string& subject, std::optional<WallTime> since) const {
  const auto& awaited = situation_.news.awaitedSink;
  if (!awaited || state_.findNode(awaited->node) == nullptr) return std::nullopt;
  return Wait{subject + " waits for " +
                  (awaited->sink.empty() ? "the hook sinks" : "the hook sink " + awaited->sink) + " on " +
                  state_.findNode(awaited->node)->spec.id + " to catch up.",
              since,
              awaited->unfiltered
                  ? "If the sink copies no data, an events filter without partition events ends the wait."
                  : ""};
}

// This mirrors how the leader selects the moves to begin.
Wait Forecast::waitForTurn(const OwnerChange& move, const std::string& what) const {
  const Rebalance& rebalance = *state_.rebalance;
  if (rebalance.phase == RebalancePhase::Paused)
    return {what + " The rebalance is paused.", timeOfLastAction(state_, ControlRebalance::name, ""),
            "clusterkit rebalance resume resumes it."};
  for (const MemberId member : move.owners) {
    const NodeRecord& node = *state_.findNode(member);
    if (!isPlaceable(node.status) && !state_.partitions->owns(member, move.partition))
      return {
          what + " It cannot begin while " + node.spec.id + " is " + std::string(toString(node.status)) + ".",
          rebalance.startedAt};
  }
  if (const auto wait = waitForSink(what + " The rebalance", rebalance.startedAt)) return *wait;
  if (state_.handoffs.empty()) return {what + " Its turn comes in a moment.", rebalance.startedAt};
  return {what + " It waits for its turn: a node takes part in at most " + countOf(policy_.maxMoves, "move") +
              " at a time, and the rebalance waits for " + countOf(state_.handoffs.size(), "hand-over") + ".",
          rebalance.startedAt,
          "clusterkit rebalance show names them; clusterkit rebalance settings max_moves=N allows more."};
}

}  // namespace clusterkit::explain
