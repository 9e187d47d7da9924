// Data hooks start, stop and are retired. From them follow whether the cluster tracks copies, and the
// condition of every owner.
#include <algorithm>
#include <map>
#include <set>

#include "base/utf8.hpp"
#include "cluster/apply/apply_moves.hpp"
#include "cluster/apply/apply_tracking.hpp"
#include "cluster/apply/tracking/tracked_changes.hpp"
#include "cluster/model/copy_waits.hpp"
#include "cluster/model/restored_owners.hpp"
#include "cluster/model/upgraded_cluster.hpp"

namespace clusterkit {
namespace {

// A HookCensus counts the nodes that own partitions, and their data hooks. A node with a data hook counts
// even while it is listed nowhere, as after a restart.
struct HookCensus {
  explicit HookCensus(const ClusterState& state) {
    for (const auto& entry : state.nodes) {
      const NodeRecord& node = *entry.value;
      const bool mayOwn = node.spec.weight > 0 && node.status != NodeStatus::Left;
      awaitsHook = awaitsHook || (mayOwn && node.dataHooks.empty());
      if (!(mayOwn && !node.dataHooks.empty()) && !state.partitions->ownsAny(node.spec.member)) continue;
      ++owners;
      if (!node.dataHooks.empty()) ++ownersWithHook;
      for (const HookRecord& hook : node.dataHooks) ++ownersByHook[hook.name];
      hasCallbacks = hasCallbacks || std::ranges::any_of(node.dataHooks, &HookRecord::hasCallbacks);
    }
  }
  bool isApplication(const HookRecord& hook) const {
    const auto found = ownersByHook.find(hook.name);
    return hook.hasCallbacks || (found != ownersByHook.end() && found->second * 2 > owners);
  }

  std::size_t owners = 0, ownersWithHook = 0;
  std::map<std::string, std::size_t> ownersByHook;
  bool hasCallbacks = false;
  bool awaitsHook = false;  // A node that may own partitions has no data hook, even if it owns none now.
};

// In an upgraded cluster, a hook that only listens must not take a node or a partition out of service. That
// would happen to a node without the hook, and to the only copy of a partition. With acknowledged
// handoffs, its programs send their own reports.
bool beginsTracking(const ClusterState& state, const HookCensus& census) {
  if (census.hasCallbacks) return true;
  if (census.ownersWithHook * 2 <= census.owners) return false;
  const bool allHaveHook = census.ownersWithHook == census.owners && !census.awaitsHook;
  return !wasUpgraded(state) || (allHaveHook && healthyCopies(state) > 1 && movesAtOnce(state));
}

// rule ToolsDoNotCount: beside a hook that has callbacks, or that most owners have, any other is taken for a
// tool. A node that has no such hook may run the application under a new name.
void markCountingHooks(const HookCensus& census, std::vector<HookRecord>& hooks) {
  const bool hasApplication =
      std::ranges::any_of(hooks, [&](const HookRecord& hook) { return census.isApplication(hook); });
  for (HookRecord& hook : hooks) hook.counts = !hasApplication || census.isApplication(hook);
}

OwnerCondition judgeOwner(const ClusterState& state, const NodeRecord& node) {
  if (!state.tracksCopies) return OwnerCondition::Untracked;
  if (!isLive(node.status)) return OwnerCondition::Away;
  const auto isDown = [](const HookRecord& hook) { return hook.counts && hook.runs.empty(); };
  if (std::ranges::any_of(node.dataHooks, isDown) || node.application == ApplicationStatus::Failed)
    return OwnerCondition::Failed;
  if (node.status == NodeStatus::Joining || node.application == ApplicationStatus::Maintenance)
    return OwnerCondition::Away;
  if (lacksApplication(state, node)) return OwnerCondition::NoHook;
  return node.heldBack ? OwnerCondition::HeldBack : OwnerCondition::Works;
}

// Returns the nodes whose condition has changed.
Owners reviewNodes(ApplyStep& step, const HookCensus& census) {
  Owners changed;
  const auto nodes = step.state.nodes;
  step.spend(nodes.size() / 4);
  for (const auto& entry : nodes) {
    NodeRecord node = *entry.value;
    markCountingHooks(census, node.dataHooks);
    node.condition = judgeOwner(step.state, node);
    if (node.condition != entry.value->condition) changed.push_back(node.spec.member);
    if (node != *entry.value) putNode(step, std::make_shared<const NodeRecord>(std::move(node)));
  }
  return changed;
}

// Without tracking, an owner counts as soon as it is assigned. Nobody is released, because no copy is known
// to be complete. An in-sync primary stays one, and the next rebalance removes what is too much.
void endTracking(ApplyStep& step) {
  ClusterState& state = step.state;
  step.spend(state.copies.size());
  std::vector<OwnerChange> changes;
  std::vector<std::pair<PartitionId, MemberId>> lacking;
  for (const auto& entry : state.copies) {
    const PartitionId partition = entry.value.partition;
    Owners owners = {state.partitions->primaryOf(partition)};
    for (const MemberId owner : difference(assignedOwners(state, partition), owners)) owners.push_back(owner);
    for (const MemberId owner : difference(owners, entry.value.whole)) lacking.emplace_back(partition, owner);
    changes.push_back({partition, std::move(owners)});
  }
  if (state.rebalance) state.rebalance->partitionsMoved += static_cast<std::uint32_t>(state.handoffs.size());
  state.handoffs = PersistentMap<Handoff>(step.seed());
  state.copies = PersistentMap<CopiesRecord>(step.seed());
  state.tracksCopies = false;
  state.trackedSince = {};
  setOwners(step, std::move(changes), ChangeReason::Rebalance);
  for (const auto& [partition, owner] : lacking) {
    const NodeId primary(state.nodeIdOf(state.partitions->primaryOf(partition)));
    step.emit(PartitionChange{partition, copySources(state, presentOwners(state, partition), owner),
                              NodeId(state.nodeIdOf(owner)), ChangeReason::Rejoin, primary, primary,
                              state.partitions->epochOf(partition)});
  }
}

// rule RestoredOwnerIsMerged. The node has joined before its hook has started, and perhaps before the
// tracking has begun.
void mergeRestoredOwners(ApplyStep& step, TrackedChanges& changes) {
  const auto nodes = step.state.nodes;
  const PartitionMap& map = *step.state.partitions;
  for (const auto& entry : nodes) {
    if (entry.value->unmerged.empty() || !ownerWorks(step.state, entry.value->spec.member)) continue;
    const auto node = std::make_shared<NodeRecord>(*entry.value);
    for (const PartitionId partition : std::exchange(node->unmerged, {}))
      if (map.contains(partition) && !map.ownersOf(partition).empty())
        changes.of(partition).hasUnmergedData(node->spec.member);
    putNode(step, node);
  }
}

void forgetRestoredOwners(ApplyStep& step) {
  const auto nodes = step.state.nodes;
  for (const auto& entry : nodes) {
    if (entry.value->unmerged.empty()) continue;
    const auto node = std::make_shared<NodeRecord>(*entry.value);
    node->unmerged.clear();
    putNode(step, node);
  }
}

// A start must be applied together with the new conditions. Otherwise a program that returns without its data
// would count as a working owner for one step.
void reviewOwners(ApplyStep& step, MemberId starter = {}, TrackedCopies::Start start = {}) {
  ClusterState& state = step.state;
  const HookCensus census(state);
  const bool wasTracking = state.tracksCopies;
  if (wasTracking && census.ownersWithHook == 0) endTracking(step);
  const bool begins = !wasTracking && beginsTracking(state, census);
  if (begins) {
    state.tracksCopies = true;
    state.trackedSince = step.index;
    state.unproven = PersistentMap<OwnerChange>(step.seed());
    if (!isRecentlyRestored(state)) forgetRestoredOwners(step);
  }
  const Owners changed = reviewNodes(step, census);
  if (!state.tracksCopies) return;
  TrackedChanges changes(step);
  if (begins)  // The moves that wait for a report with `handoff = acknowledged` continue as tracked ones.
    for (const auto& entry : state.handoffs) changes.of(entry.value.partition);
  for (const MemberId member : changed) {
    if (!wasTracking && ownerWorks(state, member)) continue;  // All owners begin in sync.
    step.spend(state.copies.size() / 16);
    for (const PartitionId partition : partitionsInvolving(state, member))
      changes.of(partition).conditionChanged(member);
  }
  if (starter)
    for (const PartitionId partition : partitionsInvolving(state, starter))
      changes.of(partition).started(starter, start);
  mergeRestoredOwners(step, changes);
  changes.commit();
}

std::string checkHooks(const std::vector<HookRecord>& hooks) {
  std::size_t runs = 0;
  for (std::size_t i = 0; i < hooks.size(); ++i) {
    const std::string& name = hooks[i].name;
    if (name.empty() || name.size() > kMaxHookNameBytes || !isUtf8(name) ||
        (i > 0 && hooks[i - 1].name >= name))
      return "the names of data hooks must be sorted, and have 1 to 128 bytes of UTF-8";
    runs += hooks[i].runs.size();
  }
  return std::max(runs, hooks.size()) > kMaxHookRuns ? "a node may have 512 data hooks and runs" : "";
}

bool hasStarted(const NodeRecord& before, const std::vector<HookRecord>& hooks, const SetDataHooks& command) {
  std::set<std::uint64_t> known(command.adopted.begin(), command.adopted.end());
  for (const HookRecord& hook : before.dataHooks) known.insert(hook.runs.begin(), hook.runs.end());
  return std::ranges::any_of(hooks, [&known](const HookRecord& hook) {
    return hook.counts && !std::ranges::all_of(hook.runs, [&known](auto run) { return known.contains(run); });
  });
}

// Returns whether the node has yet to copy a partition for which a source is available.
bool hasCopiesLeft(const ClusterState& state, MemberId member) {
  for (const auto& entry : state.copies)
    if (!contains(entry.value.whole, member) &&
        contains(assignedOwners(state, entry.value.partition), member))
      return true;
  return false;
}

}  // namespace

void followDataHooks(ApplyStep& step) {
  if (!recordsHooks(step.state)) return;
  bool hasAny = step.state.tracksCopies;
  if (step.nodesChanged) {
    for (const auto& entry : step.state.nodes) hasAny = hasAny || !entry.value->dataHooks.empty();
    if (hasAny) reviewOwners(step);
  }
  if (hasAny) completeIfDone(step);
}

void forgetDataHooks(ApplyStep& step, HandoffMode mode) {
  const auto isProgram = [](const HookRecord& hook) { return hook.counts && programOfHook(hook.name); };
  for (const auto& entry : step.state.nodes)
    if (mode != HandoffMode::Safe && std::ranges::any_of(entry.value->dataHooks, isProgram)) return;
  const auto nodes = step.state.nodes;
  for (const auto& entry : nodes) {
    if (entry.value->dataHooks.empty()) continue;
    const auto node = std::make_shared<NodeRecord>(*entry.value);
    node->dataHooks.clear();
    node->hooksVersion = step.index;
    putNode(step, node);
  }
  followDataHooks(step);
}

Outcome applyBody(ApplyStep& step, const SetDataHooks& command) {
  const ClusterState& state = step.state;
  const NodeRecord* found = state.findNode(command.member);
  if (found == nullptr || found->spec.boot != command.boot || found->hooksVersion != command.after)
    return refused(OutcomeCode::StaleNode, "the node or its data hooks have changed");
  if (!recordsHooks(state)) return refused(OutcomeCode::NotWaiting, "this cluster records no data hooks");
  if (std::string fault = checkHooks(command.hooks); !fault.empty())
    return refused(OutcomeCode::InvalidArgument, std::move(fault));
  const NodeRecord before = *found;
  NodeRecord node = before;
  node.dataHooks = command.hooks;
  node.hooksVersion = step.index;
  putNode(step, std::make_shared<const NodeRecord>(node));
  markCountingHooks(HookCensus(state), node.dataHooks);
  if (!hasStarted(before, node.dataHooks, command)) return {};
  step.spend(state.copies.size() / 4);
  node.fruitlessStarts =
      state.tracksCopies && hasCopiesLeft(state, command.member) ? node.fruitlessStarts + 1 : 0;
  putNode(step, std::make_shared<const NodeRecord>(node));
  reviewOwners(step, command.member,
               before.dataHooks.empty() ? TrackedCopies::Start::First : TrackedCopies::Start::Again);
  return {};
}

Outcome applyBody(ApplyStep& step, const RetireHook& command) {
  Outcome outcome;
  const auto nodes = step.state.nodes;
  step.spend(nodes.size() / 4);
  for (const auto& entry : nodes) {
    const auto node = std::make_shared<NodeRecord>(*entry.value);
    const auto isRetired = [&](const HookRecord& hook) {
      return hook.name == command.hook && (hook.runs.empty() || !isLive(node->status));
    };
    if (std::erase_if(node->dataHooks, isRetired) == 0) continue;
    node->hooksVersion = step.index;
    putNode(step, node);
    ++outcome.version;
  }
  if (outcome.version > 0) return outcome;
  return refused(OutcomeCode::NotFound, command.hook + " is down on no node, so there is nothing to retire");
}

}  // namespace clusterkit
