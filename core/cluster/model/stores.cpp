#include "cluster/model/stores.hpp"

#include <algorithm>

#include "base/cluster_generation.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit {
namespace {

std::string foreignProblem(const ClusterState& state, const ForeignData& data) {
  const std::string known = "has the data of another cluster (" + hex64(data.cluster.value) + ")";
  if (data.partitionCount == state.facts->partitionCount)
    return known +
           ": if this cluster is to go on with that data, run 'clusterkit adopt' and start the store " +
           "again; otherwise move the store's data aside";
  const std::string count = std::to_string(data.partitionCount);
  return known + " in " + count + " partitions: found a cluster with cluster.partition_count = " + count +
         " and run 'clusterkit adopt' there, or move the store's data aside";
}

template <class Enum>
std::optional<Enum> parseWord(std::string_view word) {
  for (std::uint8_t number = 1; !toString(Enum{number}).empty(); ++number)
    if (toString(Enum{number}) == word) return Enum{number};
  return std::nullopt;
}

}  // namespace

std::optional<Holding> parseHolding(std::string_view word) { return parseWord<Holding>(word); }
std::optional<StoreState> parseStoreState(std::string_view word) { return parseWord<StoreState>(word); }

std::string_view toString(Holding holding) {
  switch (holding) {
    case Holding::Complete: return "complete";
    case Holding::Partial: return "partial";
    case Holding::Dropped: return "dropped";
  }
  return {};
}

std::string_view toString(ServerData data) {
  switch (data) {
    case ServerData::Known: return "known";
    case ServerData::Unknown: return "unknown";
    case ServerData::Unset: break;
  }
  return {};
}

std::string_view toString(StoreState state) {
  switch (state) {
    case StoreState::Running: return "running";
    case StoreState::Awaited: return "awaited";
    case StoreState::Silent: return "silent";
    case StoreState::Failing: return "failing";
    case StoreState::Foreign: return "foreign";
    case StoreState::Removed: return "removed";
  }
  return {};
}

std::vector<NodeId> PartitionMark::witnesses() const {
  std::vector<NodeId> all = whole;
  all.insert(all.end(), filling.begin(), filling.end());
  return all;
}

void MarkList::add(const PartitionMark& mark) {
  const auto placesOf = [this](const std::vector<NodeId>& owners) {
    std::vector<std::uint32_t> places;
    for (const NodeId& owner : owners) {
      places.push_back(static_cast<std::uint32_t>(std::ranges::find(nodes, owner) - nodes.begin()));
      if (places.back() == nodes.size()) nodes.push_back(owner);
    }
    return places;
  };
  entries.push_back(
      {mark.partition, mark.cluster, mark.epoch, placesOf(mark.whole), mark.holding, placesOf(mark.filling)});
}

PartitionMark MarkList::markOf(const Entry& entry) const {
  PartitionMark mark{entry.partition, entry.cluster, entry.epoch, {}, entry.holding};
  for (const std::uint32_t place : entry.whole) mark.whole.push_back(nodes[place]);
  for (const std::uint32_t place : entry.filling) mark.filling.push_back(nodes[place]);
  return mark;
}

bool tracksStores(const ClusterState& state) { return state.level >= kStoreLevel && isSafe(state); }

bool usesHooks(const ClusterState& state) {
  if (state.level < kHookRulesLevel) return false;
  for (const auto& entry : state.stores)
    if (entry.value.byHooks) return true;
  return false;
}

bool hasUnknownData(const ClusterState& state, MemberId member) {
  const NodeRecord* node = state.findNode(member);
  return node != nullptr && node->serverData == ServerData::Unknown;
}

bool reportsForItself(const StoreRecord* application) {
  return application != nullptr && !application->byHooks && application->state != StoreState::Awaited &&
         application->state != StoreState::Removed;
}

bool storeWorks(const ClusterState& state, MemberId member) {
  const NodeRecord* node = state.findNode(member);
  if (node == nullptr || !isLive(node->status)) return false;
  const StoreRecord* application = state.findStore(member);
  return reportsForItself(application) ? application->state == StoreState::Running
                                       : !isOutOfService(node->application);
}

bool isKnownToWork(const ClusterState& state, MemberId member) {
  // Commands of other nodes can precede the announcement of a new leader, which makes the owners unverified.
  if (!state.canServe(member) || (state.leader && state.leader->term != state.appliedTerm)) return false;
  const NodeRecord& node = *state.findNode(member);
  return !node.unverified && node.status != NodeStatus::Suspect &&
         (storeWorks(state, member) || !reportsForItself(state.findStore(member)));
}

bool applicationResponds(const ClusterState& state, MemberId member) {
  const StoreRecord* application = state.findStore(member);
  return state.isLiveMember(member) && application != nullptr &&
         (application->state == StoreState::Running || application->state == StoreState::Failing);
}

bool hasReported(const ClusterState& state, std::string_view node) {
  const StoreRecord* application = state.stores.find(node);
  return application != nullptr &&
         (application->state == StoreState::Running || application->state == StoreState::Silent ||
          application->state == StoreState::Failing);
}

std::vector<NodeId> awaitedApplications(const ClusterState& state) {
  std::vector<NodeId> nodes;
  for (const auto& entry : state.stores)
    if (entry.value.state == StoreState::Awaited) nodes.push_back(entry.key);
  return nodes;
}

bool isOwnData(const ClusterState& state, ClusterId cluster) {
  const auto same = [cluster](ClusterId own) { return sameCluster(own, cluster); };
  return same(state.facts->id) || std::ranges::any_of(state.facts->adopted, same);
}

std::string problemOf(const ClusterState& state, const StoreRecord& application) {
  if (application.byHooks) return {};  // The problems of the followed service are reported as such.
  const std::string name = "the store of node " + application.node + " ";
  switch (application.state) {
    case StoreState::Silent: return name + "is dead or stands still: start it again";
    case StoreState::Failing: return name + "cannot write: " + application.problem;
    case StoreState::Foreign: return name + foreignProblem(state, application.foreign);
    case StoreState::Running:
    case StoreState::Awaited:
    case StoreState::Removed: break;
  }
  return {};
}

}  // namespace clusterkit
