#include <algorithm>
#include <set>

#include "cluster/model/copy_waits.hpp"
#include "explain/copy_hooks.hpp"
#include "explain/explanation.hpp"
#include "explain/forecast.hpp"
#include "explain/past.hpp"
#include "explain/sentences.hpp"
#include "facade/application_health.hpp"

namespace clusterkit::explain {
namespace {

// "node-4 gets a copy, node-3 gives its copy up and node-4 becomes the primary"
std::string changeInWords(const std::vector<NodeId>& from, const std::vector<NodeId>& to, bool past) {
  std::vector<std::string> parts;
  for (const NodeId& id : to)
    if (std::ranges::count(from, id) == 0) parts.push_back(id + (past ? " got a copy" : " gets a copy"));
  for (const NodeId& id : from)
    if (std::ranges::count(to, id) == 0) parts.push_back(id + (past ? " lost its copy" : " drops its copy"));
  if (!to.empty() && (from.empty() || from.front() != to.front()))
    parts.push_back(to.front() + (past ? " became the primary" : " becomes the primary"));
  if (parts.empty()) return past ? "the replicas changed their order" : "the replicas change their order";
  return listOf(parts);
}

class PartitionExplainer {
 public:
  PartitionExplainer(const Situation& situation, PartitionId partition)
      : situation_(situation),
        state_(situation.state),
        forecast_(situation),
        partition_(partition),
        owners_(state_.partitions->ownersOf(partition)),
        name_(toString(partition)),
        out_{name_, summary()} {}

  Explanation explain() {
    addHistory();
    addPlacement();
    if (auto leader = waitForLeader(situation_)) out_.waiting.push_back(*std::move(leader));
    if (auto hook = waitForFirstHook(state_); hook && state_.copies.find(BigEndianKey(partition_)) != nullptr)
      out_.waiting.push_back(*std::move(hook));
    addOwners();
    if (isSafe(state_)) addCopies();
    for (const CopyWait& wait : copyWaits(state_, partition_)) out_.waiting.push_back(waitForCopy(wait));
    addHandoff();
    addMove();
    addPin();
    return out_;
  }

 private:
  std::string moveInWords(const Owners& to) const {
    return changeInWords(idsOf(state_, owners_), idsOf(state_, to), false);
  }
  bool isPlanned() const {
    return state_.findHandoff(partition_) != nullptr ||
           state_.pendingMoves.find(BigEndianKey(partition_)) != nullptr ||
           std::ranges::count(forecast_.plan().moves, partition_, &Move::partition) > 0;
  }

  std::string summary() const {
    if (owners_.empty()) return name_ + " has no owner.";
    const auto live = static_cast<std::size_t>(std::ranges::count_if(owners_, [this](MemberId owner) {
      return state_.holdsLiveCopy(owner, partition_) && !situation_.silent.contains(owner);
    }));
    if (live == 0)
      return name_ + " is offline: it belongs to " + listOf(state_, owners_) +
             ", and no live owner has its data.";
    std::string text = name_ + " has the primary " + listOf(state_, owners_.first(1));
    if (owners_.size() > 1)
      text += (owners_.size() == 2 ? " and the replica " : " and the replicas ") +
              listOf(state_, owners_.subspan(1));
    if (live < healthyCopies(state_))
      text += "; it has " + std::to_string(live) + " of " + std::to_string(state_.facts->replicationFactor) +
              " live copies";
    return text + (state_.findHandoff(partition_) != nullptr ? "; a handoff is in progress." : ".");
  }

  void addHistory() {
    const OwnerHistory* history = state_.ownerHistory.find(BigEndianKey(partition_));
    const auto changes = history != nullptr ? changesIn(*history) : std::vector<PastOwners>();
    if (changes.empty()) {
      out_.reasons.emplace_back("Its history is unknown: the stored history of owners is damaged.");
      return;
    }
    const auto before = [&](std::size_t at) { return at + 1 < changes.size() ? &changes[at + 1] : nullptr; };
    if (changes.front().mark != HistoryMark::Upgrade) out_.since = changes.front().at;
    const auto primaryIn = [](const PastOwners& change) {
      return change.owners.empty() ? NodeId() : change.owners.front();
    };
    const NodeId primary = primaryIn(changes.front());
    std::size_t first = 0;  // the oldest change since which this node has been the primary
    while (before(first) != nullptr && primaryIn(*before(first)) == primary) ++first;
    if (first + 1 == kKeptOwnerChanges)
      out_.reasons.push_back(primary + " has been its primary through the last 16 changes of its owners.");
    else if (!primary.empty())
      out_.reasons.push_back(primary + " became its primary " + causeInWords(changes[first], before(first)) +
                             ".");
    if ((first > 0 || primary.empty()) && before(0) != nullptr && before(0)->owners != changes.front().owners)
      out_.reasons.push_back("Its owners last changed " + causeInWords(changes.front(), before(0)) + ": " +
                             changeInWords(before(0)->owners, changes.front().owners, true) + ".");
  }

  void addPlacement() {
    if (owners_.empty()) return;
    const NodeRecord& primary = *state_.findNode(owners_.front());
    const PrimaryPin* pin = state_.findPin(partition_);
    if (pin != nullptr)
      out_.reasons.push_back("An operator has pinned its primary to " + pin->node + "; clusterkit unpin " +
                             name_ + " removes the pin.");
    else if (isPlaceable(primary.status))
      out_.reasons.push_back(forecast_.shareOf(primary));
    const std::size_t zones = forecast_.zonesThatMayOwn();
    if (zones < 2 || owners_.size() < 2) return;
    std::set<std::string> own;
    for (const MemberId owner : owners_) {
      const std::string& zone = state_.findNode(owner)->spec.zone;
      own.insert(zone.empty() ? "(none)" : zone);
    }
    const std::string text =
        std::string(own.size() == 1 ? "Its copies are in the zone " : "Its copies are in the zones ") +
        listOf(std::vector<std::string>(own.begin(), own.end()));
    if (own.size() == owners_.size() || isPlanned())
      out_.reasons.push_back(text + ".");
    else if (own.size() >= zones)
      out_.reasons.push_back(text + ": the cluster has no further zone.");
    else if (state_.facts->strategy == "balanced" && own.size() == 1 && !forecast_.zonesOutrankShares())
      out_.reasons.push_back(text +
                             ": clusterkit rebalance settings strict_zones=true moves one to another zone.");
    else if (state_.facts->strategy == "balanced")
      out_.reasons.push_back(text + ": the nodes of the other zones have their shares already.");
    else
      out_.reasons.push_back(text + ": this strategy ignores zones.");
  }

  void addOwners() {
    for (const MemberId owner : owners_) {
      const NodeRecord& node = *state_.findNode(owner);
      if (auto trouble = forecast_.troubleOf(node)) out_.waiting.push_back(*std::move(trouble));
      if (node.drainRequested)
        out_.reasons.push_back(node.spec.id + " is being drained, and gives its copy away.");
    }
    const std::size_t wanted = healthyCopies(state_), nodes = forecast_.nodesThatMayOwn();
    if (owners_.size() >= wanted || nodes >= wanted) return;
    out_.waiting.push_back({"The cluster needs " + copiesInWords(wanted) + ", and has " +
                                countOf(nodes, "node") + " that may own partitions.",
                            std::nullopt,
                            "Add nodes, or lower replication_factor with clusterkit settings."});
  }

  void addCopies() {
    const PartitionCopies copies = state_.copiesOf(partition_);
    const bool served =
        std::ranges::any_of(copies.whole(), [this](MemberId m) { return state_.canServe(m); });
    if (!served && !owners_.empty()) addLackOfWholeOwner(copies);
    for (const FillingOwner& copier : copies.filling()) {
      const NodeId id(state_.nodeIdOf(copier.member));
      if (facade::usesCopyHooks(state_)) {
        out_.waiting.push_back(waitForHook(
            state_, copier.member,
            copies.whole().empty() ? "merge the data of the other servers"
                                   : "copy the data from " + NodeId(state_.nodeIdOf(copies.source())),
            timeOfEntry(state_, copier.order)));
        continue;
      }
      out_.waiting.push_back(
          {id +
               (copies.whole().empty() ? " merges the data of the application stores."
                                       : " copies the data.") +
               " With handoff = safe it takes over only when its application store reports a complete copy.",
           timeOfEntry(state_, copier.order), waitForFirstHook(state_) ? "" : reportRemedy(id)});
    }
    std::vector<NodeId> keepers;
    for (const auto& entry : state_.nodes)
      if (const MemberId node = entry.value->spec.member;
          !state_.partitions->owns(node, partition_) && keepsData(state_, node, partition_))
        keepers.push_back(entry.key);
    if (!keepers.empty()) out_.reasons.push_back(describeKeptData(listOf(keepers), name_));
    for (const MemberId owner : outOfSync(state_, partition_))
      out_.waiting.push_back({"The application store of " + NodeId(state_.nodeIdOf(owner)) +
                                  " does not accept the primary's writes.",
                              std::nullopt, "Check its process, its log and the network."});
  }

  void addLackOfWholeOwner(const PartitionCopies& copies) {
    const std::string promote = "clusterkit promote " + name_ + " --lose-writes";
    const std::string application = facade::usesCopyHooks(state_) ? "server" : "application store";
    const bool adopts = copies.whole().empty() && facade::canAdoptServers(state_);
    const std::string choice =
        "After a restore, run clusterkit adopt, which takes all partitions offline. Otherwise, ";
    if (copies.emptied())
      out_.waiting.push_back(
          {"The application store of " + NodeId(state_.nodeIdOf(copies.emptied())) +
               " was the last one in sync, and has started without its data.",
           std::nullopt, "Restart it with that data; or continue without its writes with " + promote + "."});
    else if (const std::vector<NodeId> awaited = waitsFor(state_, partition_); !awaited.empty())
      out_.waiting.push_back(
          {"With handoff = safe only an owner with all writes may serve, so it waits for the " + application +
               " of " + listOf(awaited) + ".",
           std::nullopt,
           "Start that " + application + " and its node" +
               (adopts ? " unless it is lost. " + choice : "; or ") + "continue without its writes with " +
               promote + "."});
    else if (copies.filling().empty())
      out_.waiting.push_back(
          {"No " + application + " is known to have all its writes, so it waits for an operator.",
           std::nullopt,
           (adopts ? "First make sure that its servers run on the right volumes. " + choice : "") + promote +
               " continues with the data of the running " + application + "s."});
  }

  std::string reportRemedy(const std::string& nodes) const {
    return "If it takes too long, check the application on " + nodes +
           ": it reports with POST /v1/partitions/" + name_ + "/ready.";
  }

  void addHandoff() {
    if (const OwnerChange* unproven = state_.unproven.find(BigEndianKey(partition_)))
      out_.reasons.push_back("The data of " + listOf(state_, unproven->owners) +
                             (isSafe(state_)
                                  ? " may lack writes: no in-sync owner was left."
                                  : " may be incomplete: a handoff timed out before the copy was reported."));
    const Handoff* handoff = state_.findHandoff(partition_);
    if (handoff == nullptr) return;
    const std::string waiting = listOf(state_, handoff->waiting);
    const std::string move = "In " + runningRebalance() + ", " + moveInWords(handoff->target);
    if (state_.tracksCopies && handoff->waiting.empty()) {
      out_.waiting.push_back(
          {move + ". The old owners stay until all nodes know the new primary.", handoff->startedAt});
      return;
    }
    if (isSafe(state_) || state_.tracksCopies) {
      out_.waiting.push_back(
          {move + ". That waits for a complete copy on " + waiting + ".", handoff->startedAt});
      return;
    }
    const Duration timeout = forecast_.policy().handoffTimeout;
    const std::string limit =
        state_.rebalancePolicy
            ? " " + whenFrom(situation_.now, countedFrom(state_, handoff->startedAt) + timeout)
            : " later";
    out_.waiting.push_back({move + ". The old owners serve until " + waiting +
                                " has reported the data, or handoff_timeout expires" + limit + ".",
                            handoff->startedAt, reportRemedy(waiting)});
  }

  std::string runningRebalance() const {
    return rebalanceInWords(state_.rebalance->trigger, state_.rebalance->triggerNode);
  }

  void addMove() {
    if (const OwnerChange* pending = state_.pendingMoves.find(BigEndianKey(partition_)))
      out_.waiting.push_back(forecast_.waitForTurn(
          *pending, "In " + runningRebalance() + ", " + moveInWords(pending->owners) + "."));
    for (const Move& move : forecast_.plan().moves)
      if (move.partition == partition_)
        out_.waiting.push_back(
            forecast_.waitForPlan(move, "In the next rebalance " + moveInWords(move.to) + "."));
  }

  void addPin() {
    const PrimaryPin* pin = state_.findPin(partition_);
    if (pin == nullptr || isPlanned() ||
        pin->node == state_.nodeIdOf(state_.partitions->primaryOf(partition_)))
      return;
    const NodeRecord& node = *state_.findNode(pin->node);
    const auto trouble = forecast_.troubleOf(node);
    const std::string what = "The primary goes to " + pin->node + " for its pin ";
    if (trouble || node.drainRequested || node.spec.weight == 0 || !state_.rebalance)
      out_.waiting.push_back({what + "when that node may own partitions again.",
                              trouble ? trouble->since : std::nullopt,
                              "clusterkit explain " + pin->node + " shows what that node waits for."});
    else
      out_.waiting.push_back(
          {what + "after the rebalance that is " + std::string(toString(state_.rebalance->phase)) + " now.",
           timeOfEntry(state_, pin->pinnedAt), "clusterkit rebalance show shows its progress."});
  }

  const Situation& situation_;
  const ClusterState& state_;
  const Forecast forecast_;
  const PartitionId partition_;
  const std::span<const MemberId> owners_;
  const std::string name_;
  Explanation out_;
};

}  // namespace

Explanation explainPartition(const Situation& situation, PartitionId partition) {
  return PartitionExplainer(situation, partition).explain();
}

}  // namespace clusterkit::explain
