// Writes groups as JSON. The functions are pure.
#pragma once

#include <string>
#include <vector>

#include "base/json_text.hpp"
#include "cluster/model/state.hpp"
#include "controller/leader_requests.hpp"

namespace clusterkit::http {

// Returns the group. Throws RequestError with 503 if there is no cluster, and with 404 if there is no such
// group.
const Group& requireGroup(const ClusterState& state, const std::string& name);

// Writes the group's settings and counts, and leaves the object open.
void beginGroup(JsonText& json, const Group& group);
// Writes the group with all its workers and partitions, and leaves the object open.
void beginGroupMap(JsonText& json, const ClusterState& state, const Group& group);
// Returns the group with all its workers and partitions.
std::string groupMapJson(const ClusterState& state, const Group& group);
// Writes the group with only these workers and partitions, names those that no longer exist, and leaves the
// object open.
void beginGroupChanges(JsonText& json, const ClusterState& state, const Group& group,
                       const std::vector<GroupItem>& items);
// Returns the response to a worker's renewal, with its grants.
std::string grantsJson(const ClusterState& state, const WorkerRecord& worker);
std::string groupLookupJson(const ClusterState& state, const Group& group,
                            const std::vector<std::string>& keys);
std::string groupLoadsJson(const ClusterState& state, const Group& group,
                           const std::vector<PartitionLoad>& loads);

}  // namespace clusterkit::http
