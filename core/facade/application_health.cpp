#include "facade/application_health.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "base/text.hpp"
#include "cluster/apply/apply_copies.hpp"
#include "cluster/apply/apply_moves.hpp"

namespace clusterkit::facade {
namespace {

using Nodes = std::set<std::string>;

constexpr const char* kPromoteAll = "'clusterkit promote --all --lose-writes'";
constexpr const char* kAdopt = "'clusterkit adopt'";

std::string listed(const Nodes& nodes) {
  return (nodes.size() == 1 ? "node " : "nodes ") + joined({nodes.begin(), nodes.end()});
}

std::string partitionsWait(std::size_t count) {
  return count == 1 ? "1 partition waits" : std::to_string(count) + " partitions wait";
}

void addOutOfSync(const ClusterState& state, std::vector<std::string>& problems) {
  std::map<std::string_view, Nodes> primariesOf;
  for (const auto& entry : state.copies) {
    const PartitionId partition = entry.value.partition;
    for (const MemberId owner : outOfSync(state, partition))
      primariesOf[state.nodeIdOf(owner)].emplace(state.nodeIdOf(state.partitions->primaryOf(partition)));
  }
  for (const auto& [node, primaries] : primariesOf)
    problems.push_back("the store of node " + std::string(node) + " does not take the writes of " +
                       listed(primaries) + ": check its process, its log and the network");
}

void addIsolated(const ClusterState& state, std::vector<std::string>& problems) {
  Nodes isolated;
  for (const auto& entry : state.copies)
    if (storeWorks(state, entry.value.isolated)) isolated.emplace(state.nodeIdOf(entry.value.isolated));
  for (const std::string& node : isolated)
    problems.push_back("the store of node " + node +
                       " could reach none of its replicas, and was replaced as their primary: " +
                       "check its connections to the other stores");
}

// A node that was away for long owns nothing until the leader has planned and begun its moves.
bool expectsPartitions(const ClusterState& state, const NodeRecord& node) {
  if (node.spec.weight == 0 || node.drainRequested) return false;
  if (node.status == NodeStatus::Joining) return true;
  const MemberId member = node.spec.member;
  for (const auto& move : state.pendingMoves)
    if (std::ranges::count(move.value.owners, member) > 0 &&
        !state.partitions->owns(member, move.value.partition))
      return true;
  if (state.health.partitionsUnderReplicated == 0) return false;
  for (std::uint32_t p = 0; p < state.partitions->partitionCount(); ++p) {
    const auto owners = state.partitions->ownersOf(PartitionId(p));
    if (owners.size() < state.facts->replicationFactor && std::ranges::count(owners, member) == 0)
      return true;
  }
  return false;
}

// This advice must agree with the table in docs/operate/recovery.md. Only the operator knows whether a server
// was restored, in which case it may have partitions that it no longer owns. Otherwise an adoption would
// needlessly take the other partitions offline, and could bring deleted keys back from outdated copies.
std::string adoptOrPromote() {
  return std::string("after a restore, run ") + kAdopt +
         ", which merges all servers' data, even outdated copies, while all partitions are offline; "
         "otherwise, run " +
         kPromoteAll + ", which continues with the data of the running owners";
}

std::string waitForStores(const ClusterState& state, const Nodes& awaited) {
  if (canAdoptServers(state))
    return " for the servers of " + listed(awaited) +
           ": start those nodes and servers unless they are lost; " + adoptOrPromote();
  return " for what the stores of " + listed(awaited) +
         " have: start these stores, or continue without them by " + kPromoteAll;
}

// Either command would make a server on the wrong volume serve what that volume has.
std::string waitForOperator(const ClusterState& state, const Nodes& owners) {
  if (!usesCopyHooks(state) || !usesHooks(state) || followed(state).empty() || owners.empty())
    return std::string(" because no store is known to have all writes: ") + kPromoteAll +
           " continues with what the running stores have";
  return std::string(" because no server is known to have all writes: first ") +
         (canAdoptServers(state) ? "" : "start all nodes and servers that are not lost, and ") +
         "make sure that the right volume is mounted on " + listed(owners) +
         ", and restart a server that has started without it; " + adoptOrPromote();
}

void addEmptied(const ClusterState& state, std::vector<std::string>& problems) {
  std::map<std::string_view, std::size_t> partitionsOf;
  for (const auto& entry : state.copies)
    if (entry.value.emptied) ++partitionsOf[state.nodeIdOf(entry.value.emptied)];
  for (const auto& [node, count] : partitionsOf)
    problems.push_back(partitionsWait(count) + " because the store of node " + std::string(node) +
                       " was the last one in sync, and has started without its data: restart it with that " +
                       "data, for example after mounting its volume; if the data is lost, " + kPromoteAll +
                       " continues with what the running stores have");
}

void addWaiting(const ClusterState& state, std::vector<std::string>& problems) {
  std::size_t forStores = 0, forMerges = 0, forOperator = 0;
  Nodes awaited, mergers, owners;
  for (const auto& entry : state.copies) {
    const CopiesRecord& copies = entry.value;
    if (!copies.whole.empty() || copies.emptied) continue;
    const std::vector<NodeId> nodes = waitsFor(state, copies.partition);
    awaited.insert(nodes.begin(), nodes.end());
    if (!copies.filling.empty()) mergers.emplace(state.nodeIdOf(copies.filling.front().member));
    ++(!copies.filling.empty() ? forMerges : nodes.empty() ? forOperator : forStores);
    if (copies.filling.empty() && nodes.empty())
      for (const MemberId owner : presentOwners(state, copies.partition))
        owners.emplace(state.nodeIdOf(owner));
  }
  if (forStores > 0) problems.push_back(partitionsWait(forStores) + waitForStores(state, awaited));
  if (forMerges > 0)
    problems.push_back(partitionsWait(forMerges) + " while the stores of " + listed(mergers) +
                       " merge what other stores have");
  if (forOperator > 0) problems.push_back(partitionsWait(forOperator) + waitForOperator(state, owners));
}

void addUnverified(const ClusterState& state, std::vector<std::string>& problems) {
  Nodes awaited;
  for (const auto& entry : state.copies) {
    if (entry.value.outgoing.empty()) continue;
    for (const MemberId owner : entry.value.whole)
      if (storeWorks(state, owner) && !isKnownToWork(state, owner)) awaited.emplace(state.nodeIdOf(owner));
  }
  if (!awaited.empty())
    problems.push_back("a failover waits until the application on " + listed(awaited) +
                       " is known to work: if this persists, check the node's disk and the health checks");
}

}  // namespace

bool usesCopyHooks(const ClusterState& state) {
  bool found = false;
  for (const auto& entry : state.stores) {
    if (reportsForItself(&entry.value)) return false;
    found = found || entry.value.byHooks;
  }
  return found && isSafe(state);
}

bool canAdoptServers(const ClusterState& state) {
  return usesCopyHooks(state) && usesHooks(state) && !whyNotAdoptServers(state);
}

std::vector<const StoreRecord*> failedApplications(const ClusterState& state) {
  std::vector<const StoreRecord*> failed;
  for (const auto& entry : state.stores) {
    const NodeRecord* node = state.findNode(entry.key);
    if (!reportsForItself(&entry.value)) continue;
    if (node == nullptr || !isLive(node->status) || storeWorks(state, node->spec.member)) continue;
    if (node->spec.weight > 0 || state.partitions->ownsAny(node->spec.member)) failed.push_back(&entry.value);
  }
  return failed;
}

std::vector<std::string> applicationProblems(const ClusterState& state) {
  std::vector<std::string> problems;
  for (const StoreRecord* application : failedApplications(state))
    problems.push_back(problemOf(state, *application));
  addIsolated(state, problems);
  addOutOfSync(state, problems);
  addEmptied(state, problems);
  addWaiting(state, problems);
  addUnverified(state, problems);
  return problems;
}

std::string whyApplicationIsNotInSync(const ClusterState& state, const NodeView& node) {
  if (!tracksStores(state)) return "application stores need handoff = safe";
  const NodeRecord* record = state.findNode(node.member);
  const StoreRecord* application = state.findStore(node.member);
  // After a quick restart, the state still describes the store's previous run.
  if (record == nullptr || application == nullptr ||
      (application->run != 0 && application->run != node.applicationRun))
    return "the application store has not started";
  if (application->state != StoreState::Running)
    return "the application store is " + std::string(toString(application->state));
  std::size_t lacking = 0;
  for (const auto& entry : state.copies)
    if (std::ranges::count(entry.value.whole, node.member) == 0 &&
        state.partitions->owns(node.member, entry.value.partition))
      ++lacking;
  if (lacking > 0)
    return "the application store is not in sync for " + std::to_string(lacking) + " of its partitions";
  return expectsPartitions(state, *record) ? "the application store is waiting for partitions to move" : "";
}

std::vector<const OwnerHistory*> recentRollbacks(const ClusterState& state, WallTime now) {
  std::vector<const OwnerHistory*> recent;
  for (const auto& entry : state.ownerHistory)
    if (entry.value.rollbackIndex && now - entry.value.rolledBackAt < std::chrono::hours(24))
      recent.push_back(&entry.value);
  return recent;
}

}  // namespace clusterkit::facade
