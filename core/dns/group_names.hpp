// Resolves the names below `group`. The functions are pure.
#pragma once

#include <vector>

#include "cluster/groups/group_state.hpp"
#include "dns/name.hpp"

namespace clusterkit::dns {

// Returns the workers that `path` names, or none. `path` omits the label "group", and is GROUP,
// pN.partition.GROUP, HASH.key.GROUP or NAME.task.GROUP. The pointers refer into `state`.
std::vector<const WorkerRecord*> workersCalled(const GroupState& state, const Name& path);
// Returns true if names may exist below `path`.
bool isAboveWorkers(const GroupState& state, const Name& path);

}  // namespace clusterkit::dns
