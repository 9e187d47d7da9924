#include "cluster/model/copy_waits.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "base/text.hpp"
#include "base/units.hpp"
#include "cluster/model/restored_owners.hpp"

namespace clusterkit {
namespace {

constexpr std::string_view kProgramPrefix = "(program ";

struct SomePartitions {
  PartitionId first;
  std::size_t count = 0;

  void add(PartitionId partition) { first = count++ == 0 ? partition : first; }
  std::string text() const {
    return toString(first) + (count > 1 ? " and " + std::to_string(count - 1) + " more" : "");
  }
};

// NodeCopies sums up the partitions that wait for one node.
struct NodeCopies {
  SomePartitions unfinished, failing, offline;
  std::string error;  // It belongs to the first of `failing`.
};

using PartitionTest = std::function<bool(PartitionId)>;

std::map<MemberId, NodeCopies> sumUp(const ClusterState& state, const PartitionTest& isMeant) {
  std::map<MemberId, NodeCopies> nodes;
  if (!state.tracksCopies) return nodes;
  for (const auto& entry : state.copies) {
    const CopiesRecord& record = entry.value;
    if (!isMeant(record.partition)) continue;
    const auto hasOrder = [](const FillingOwner& owner) { return static_cast<bool>(owner.order); };
    // Without a source, the partition waits for its in-sync owner, and not for a copy.
    const bool lacksSource = conditionOf(state, record.partition) == PartitionCondition::Offline &&
                             record.copying.empty() && std::ranges::none_of(record.filling, hasOrder);
    for (const MemberId owner : assignedOwners(state, record.partition))
      if (!lacksSource && std::ranges::count(record.whole, owner) == 0)
        nodes[owner].unfinished.add(record.partition);
    for (const FillingOwner& copier : record.copying)
      if (std::ranges::count(record.whole, copier.member) > 0)
        nodes[copier.member].unfinished.add(record.partition);
    if (!record.failed) continue;
    NodeCopies& node = nodes[record.failed];
    node.failing.add(record.partition);
    if (!node.error.empty() || record.error.empty()) continue;
    node.failing.first = record.partition;
    node.error = record.error;
  }
  for (const auto& entry : state.nodes) {
    const MemberId member = entry.value->spec.member;
    if (state.health.partitionsOffline == 0 || state.canServe(member)) continue;
    for (const PartitionId partition : state.partitions->ownedBy(member))
      if (state.partitions->primaryOf(partition) == member && isMeant(partition) &&
          conditionOf(state, partition) == PartitionCondition::Offline)
        nodes[member].offline.add(partition);
  }
  return nodes;
}

std::string describeHook(const HookRecord& hook) {
  const auto program = programOfHook(hook.name);
  return program ? "the program " + *program : "the hook " + hook.name;
}

std::string retireAdvice(const HookRecord& hook) {
  return "clusterkit sink retire " + programOfHook(hook.name).value_or("'" + hook.name + "'");
}

CopyWait hookDown(const NodeRecord& node, const HookRecord& hook, const NodeCopies& copies) {
  std::string reason = describeHook(hook) + " on " + node.spec.id + " is down";
  if (copies.offline.count > 0) reason += ", and has the last in-sync copy of " + copies.offline.text();
  return {CopyWaitKind::HookDown, node.spec.id, std::move(reason),
          "start it, or if it is no longer used on any node, run " + retireAdvice(hook),
          node.condition == OwnerCondition::Failed};
}

CopyWait noHook(const ClusterState& state, const NodeRecord& node) {
  const bool lacksHook = state.tracksCopies && node.dataHooks.empty();
  const std::string lack =
      lacksHook ? " has no data hook" : " has never had the service " + std::string(followed(state));
  return {CopyWaitKind::NoHook, node.spec.id, node.spec.id + lack + ", so it gets no new copies",
          "start your application there, or set node.weight = 0 on that node", state.tracksCopies};
}

std::optional<CopyWait> unfinishedCopies(const NodeRecord& node, const NodeCopies& copies) {
  const std::string& id = node.spec.id;
  if (copies.unfinished.count == 0) return std::nullopt;
  if (node.fruitlessStarts >= kStartsOfACrashLoop)
    return CopyWait{CopyWaitKind::Restarting, id,
                    "the application on " + id + " has started " + std::to_string(node.fruitlessStarts) +
                        " times without finishing its copy of " + copies.unfinished.text(),
                    "see its log for why it keeps stopping"};
  if (copies.failing.count > 0)
    return CopyWait{
        CopyWaitKind::Failing, id,
        "the hook on " + id + " has failed to copy " + copies.failing.text() +
            (copies.error.empty() ? "" : ": " + copies.error),
        "the present owners keep the data, and the hook is called again: fix the hook or its source"};
  if (node.condition != OwnerCondition::Works) return std::nullopt;
  return CopyWait{CopyWaitKind::Copying, id, id + " is still copying " + copies.unfinished.text(),
                  "if that does not advance, see clusterkit sink list on " + id, false};
}

std::optional<CopyWait> waitOf(const ClusterState& state, const NodeRecord& node, const NodeCopies& copies) {
  const std::string& id = node.spec.id;
  const MemberId member = node.spec.member;
  if (!isLive(node.status)) {
    if (copies.offline.count == 0) return std::nullopt;
    return CopyWait{CopyWaitKind::OwnerDown, id,
                    id + " is down, and has the last in-sync copy of " + copies.offline.text(),
                    "start it, or give that data up: clusterkit remove " + id + " --lose-last-copies"};
  }
  const auto down = std::ranges::find_if(
      node.dataHooks, [](const HookRecord& hook) { return hook.counts && hook.runs.empty(); });
  const bool isCrashLoop = node.fruitlessStarts >= kStartsOfACrashLoop && copies.unfinished.count > 0;
  if (down != node.dataHooks.end() && !isCrashLoop) return hookDown(node, *down, copies);
  if (keepsCopies(state, node) && node.drainRequested && state.partitions->ownsAny(member))
    return CopyWait{CopyWaitKind::KeepsCopies, id,
                    id + " keeps its copies, because it has " + describeHook(node.dataHooks.front()) +
                        ", and most other nodes have no data hook to take its data",
                    "start the application on them, or stop that hook if it moves no data"};
  if (lacksApplication(state, node))
    return node.spec.weight > 0 && !node.drainRequested ? std::optional(noHook(state, node)) : std::nullopt;
  return unfinishedCopies(node, copies);
}

std::vector<CopyWait> waitsOf(const ClusterState& state, const std::map<MemberId, NodeCopies>& nodes,
                              const std::function<bool(MemberId)>& isMeant) {
  std::vector<CopyWait> waits;
  for (const auto& entry : state.nodes) {
    const MemberId member = entry.value->spec.member;
    const auto copies = nodes.find(member);
    if (!isMeant(member)) continue;
    if (auto wait = waitOf(state, *entry.value, copies != nodes.end() ? copies->second : NodeCopies()))
      waits.push_back(*std::move(wait));
  }
  std::ranges::stable_sort(waits, {}, [&](const CopyWait& wait) {
    const auto copies = nodes.find(state.findNode(wait.node)->spec.member);
    const bool hasLastCopy = copies != nodes.end() && copies->second.offline.count > 0;
    return std::pair(!hasLastCopy, wait.kind);
  });
  return waits;
}

// The machines may be lost, so the wait stops being a problem when the partitions have begun empty, and is no
// longer named after a day.
std::optional<CopyWait> ownersMissing(const ClusterState& state, std::optional<PartitionId> only) {
  constexpr std::size_t kMaxNamed = 10;
  const bool waits = countAwaitedOwners(state) > 0;
  if (!waits && !isRecentlyRestored(state)) return std::nullopt;
  MissingOwners missing = missingOwners(state);
  if (missing.partitions.empty() || (only && !missing.partitions.contains(*only))) return std::nullopt;
  const std::size_t more = missing.nodes.size() - std::min(missing.nodes.size(), kMaxNamed);
  missing.nodes.resize(missing.nodes.size() - more);
  const std::string owners =
      joined(missing.nodes) + (more > 0 ? " and " + std::to_string(more) + " more" : "");
  const std::string partitions =
      SomePartitions{*missing.partitions.begin(), missing.partitions.size()}.text();
  return CopyWait{CopyWaitKind::OwnersMissing, missing.nodes.front(),
                  "the data of " + partitions + " is only on nodes that have not joined since the restore (" +
                      owners + ")" + (waits ? "" : ", so the cluster has continued without it"),
                  waits ? "start them with empty data directories; the cluster waits " +
                              formatDuration(kRestoredOwnersWait) + " for each, or until clusterkit rebalance"
                        : "unless they are lost, start them with empty data directories, and it is merged",
                  waits};
}

}  // namespace

std::string_view toString(CopyWaitKind kind) {
  switch (kind) {
    case CopyWaitKind::OwnersMissing: return "owners_missing";
    case CopyWaitKind::HookDown: return "hook_down";
    case CopyWaitKind::OwnerDown: return "owner_down";
    case CopyWaitKind::Restarting: return "restarting";
    case CopyWaitKind::Failing: return "failing";
    case CopyWaitKind::NoHook: return "no_hook";
    case CopyWaitKind::KeepsCopies: return "keeps_copies";
    case CopyWaitKind::Copying: return "copying";
  }
  return {};
}

std::vector<CopyWait> copyWaits(const ClusterState& state, std::optional<PartitionId> only) {
  if (!recordsHooks(state)) return {};
  const auto nodes = sumUp(state, [only](PartitionId partition) { return !only || partition == *only; });
  std::vector<CopyWait> waits =
      waitsOf(state, nodes, [&](MemberId member) { return !only || nodes.contains(member); });
  if (auto missing = ownersMissing(state, only))
    waits.insert(missing->isProblem ? waits.begin() : waits.end(), *std::move(missing));
  return waits;
}

// A node that is down or has no data hook copies nothing, so waiting for it would not end.
std::string whyCopiesNeed(const ClusterState& state, MemberId member) {
  if (!state.tracksCopies || !state.canServe(member)) return {};
  const auto nodes = sumUp(state, [&](PartitionId partition) {
    return state.partitions->owns(member, partition) && state.holdsLiveCopy(member, partition);
  });
  const std::vector<CopyWait> waits = waitsOf(state, nodes, [&](MemberId other) {
    return other != member && nodes.contains(other) &&
           state.findNode(other)->condition != OwnerCondition::NoHook;
  });
  return waits.empty() ? std::string() : waits.front().text();
}

std::string whyDrainWaits(const ClusterState& state, MemberId member) {
  if (!recordsHooks(state)) return {};
  const std::vector<PartitionId> own = partitionsInvolving(state, member);
  const auto isOwn = [&own](PartitionId partition) { return std::ranges::binary_search(own, partition); };
  const auto nodes = sumUp(state, isOwn);
  // If no partition is moving, the drain lacks a node that could take them.
  const bool hasBegun = std::ranges::any_of(own, [&](PartitionId one) { return state.findHandoff(one); });
  const std::vector<CopyWait> waits = waitsOf(
      state, nodes, [&](MemberId other) { return !hasBegun || other == member || nodes.contains(other); });
  return waits.empty() ? std::string() : waits.front().text();
}

std::string hookNameOfProgram(std::string_view program) {
  return std::string(kProgramPrefix).append(program).append(")");
}

bool isSinkHook(std::string_view hook) { return !hook.starts_with(kProgramPrefix) && hook != kCallbacks; }

std::optional<std::string> programOfHook(std::string_view hook) {
  if (!hook.starts_with(kProgramPrefix)) return std::nullopt;
  return std::string(hook.substr(kProgramPrefix.size(), hook.size() - kProgramPrefix.size() - 1));
}

}  // namespace clusterkit
