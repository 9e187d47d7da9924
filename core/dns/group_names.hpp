// What the names below `group` stand for. Pure.
#pragma once

#include <vector>

#include "cluster/groups/group_state.hpp"
#include "dns/name.hpp"

namespace clusterkit::dns {

// `path` is without "group": GROUP, pN.partition.GROUP, HASH.key.GROUP or NAME.task.GROUP.
std::vector<const WorkerRecord*> workersCalled(const GroupState& state, const Name& path);
// Whether there may be names below it.
bool isAboveWorkers(const GroupState& state, const Name& path);

}  // namespace clusterkit::dns
