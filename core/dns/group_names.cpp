#include "dns/group_names.hpp"

#include "base/text.hpp"
#include "placement/partition_id.hpp"

namespace clusterkit::dns {
namespace {

constexpr std::size_t kHashDigits = 8;

// Resolvers change the case of letters. If two tasks differ only in case, either may be found.
const GroupPartition* taskCalled(const GroupState& state, const Group& group, const std::string& name) {
  const GroupPartition* found = state.findPartition(group.name, name);
  if (found == nullptr) found = state.findPartition(group.name, lowered(name));
  if (found != nullptr) return found;
  state.forEachPartition(group.name, [&](const GroupPartition& one) {
    if (equalsIgnoreCase(one.name, name)) found = &one;
  });
  return found;
}

const GroupPartition* partitionCalled(const GroupState& state, const Group& group, std::string_view kind,
                                      const std::string& name) {
  if (group.kind == GroupKind::Tasks)
    return equalsIgnoreCase(kind, "task") ? taskCalled(state, group, name) : nullptr;
  if (equalsIgnoreCase(kind, "partition") && lowered(name).starts_with('p'))
    return state.findPartition(group.name, "partition-" + name.substr(1));
  const auto hash = name.size() == kHashDigits ? parseHex64(lowered(name)) : std::nullopt;
  if (!equalsIgnoreCase(kind, "key") || !hash || group.partitions == 0) return nullptr;
  return state.findPartition(group.name,
                             toString(PartitionId(static_cast<std::uint32_t>(*hash % group.partitions))));
}

}  // namespace

std::vector<const WorkerRecord*> workersCalled(const GroupState& state, const Name& path) {
  std::vector<const WorkerRecord*> found;
  const Group* group = path.empty() ? nullptr : state.groups.find(lowered(path.back()));
  if (group == nullptr || path.size() == 2) return found;
  if (path.size() == 1) {
    state.forEachWorker(group->name, [&found](const WorkerRecord& worker) {
      if (worker.takesPartitions()) found.push_back(&worker);
    });
    return found;
  }
  const std::size_t kind = path.size() - 2;
  const GroupPartition* partition = partitionCalled(state, *group, path[kind], joined(path, 0, kind));
  if (partition != nullptr && partition->isGranted())
    found.push_back(state.findWorker(group->name, partition->worker));
  return found;
}

// The name of a task may have dots.
bool isAboveWorkers(const GroupState& state, const Name& path) {
  if (path.empty()) return true;
  const Group* group = state.groups.find(lowered(path.back()));
  return group != nullptr && (path.size() <= 2 || group->kind == GroupKind::Tasks);
}

}  // namespace clusterkit::dns
