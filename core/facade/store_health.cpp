#include "facade/store_health.hpp"

#include <map>
#include <set>

#include "base/text.hpp"

namespace clusterkit::facade {
namespace {

using Nodes = std::set<std::string>;

constexpr const char* kPromoteAll = "'clusterkit promote --all --lose-writes'";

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

void addWaiting(const ClusterState& state, std::vector<std::string>& problems) {
  std::size_t forStores = 0, forMerges = 0, forOperator = 0;
  Nodes awaited, mergers;
  for (const auto& entry : state.copies) {
    const CopiesRecord& copies = entry.value;
    if (!copies.whole.empty()) continue;
    const std::vector<NodeId> nodes = waitsFor(state, copies.partition);
    awaited.insert(nodes.begin(), nodes.end());
    if (!copies.filling.empty()) mergers.emplace(state.nodeIdOf(copies.filling.front().member));
    ++(!copies.filling.empty() ? forMerges : nodes.empty() ? forOperator : forStores);
  }
  if (forStores > 0)
    problems.push_back(partitionsWait(forStores) + " for what the stores of " + listed(awaited) +
                       " have: start these stores, or continue without them by " + kPromoteAll);
  if (forMerges > 0)
    problems.push_back(partitionsWait(forMerges) + " while the stores of " + listed(mergers) +
                       " merge what other stores have");
  if (forOperator > 0)
    problems.push_back(partitionsWait(forOperator) + " because no store is known to have all writes: " +
                       kPromoteAll + " continues with what the running stores have");
}

}  // namespace

std::vector<const StoreRecord*> failedStores(const ClusterState& state) {
  std::vector<const StoreRecord*> failed;
  for (const auto& entry : state.stores) {
    const NodeRecord* node = state.findNode(entry.key);
    if (!reportsForItself(&entry.value)) continue;
    if (node == nullptr || !isLive(node->status) || storeWorks(state, node->spec.member)) continue;
    if (node->spec.weight > 0 || state.partitions->ownsAny(node->spec.member)) failed.push_back(&entry.value);
  }
  return failed;
}

std::vector<std::string> storeProblems(const ClusterState& state) {
  std::vector<std::string> problems;
  for (const StoreRecord* store : failedStores(state)) problems.push_back(problemOf(state, *store));
  addOutOfSync(state, problems);
  addWaiting(state, problems);
  return problems;
}

}  // namespace clusterkit::facade
