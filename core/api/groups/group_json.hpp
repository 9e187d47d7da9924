// Groups as JSON.
#pragma once

#include <string>
#include <vector>

#include "base/json_text.hpp"
#include "cluster/model/state.hpp"
#include "controller/leader_requests.hpp"

namespace clusterkit::http {

// Throws RequestError: 503 without a cluster, 404 without the group.
const Group& requireGroup(const ClusterState& state, const std::string& name);

// Settings and counts. Leaves the object open.
void beginGroup(JsonText& json, const Group& group);
// With all workers and partitions.
std::string groupMapJson(const ClusterState& state, const Group& group);
// What a worker is told.
std::string grantsJson(const ClusterState& state, const WorkerRecord& worker);
std::string groupLookupJson(const ClusterState& state, const Group& group,
                            const std::vector<std::string>& keys);
std::string groupLoadsJson(const ClusterState& state, const Group& group,
                           const std::vector<PartitionLoad>& loads);

}  // namespace clusterkit::http
