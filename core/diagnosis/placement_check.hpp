// What `check` says about zones, the partition count, and copying that waits. The functions are pure.
#pragma once

#include <string>
#include <vector>

#include "diagnosis/diagnosis.hpp"

namespace clusterkit::diagnosis {

// These describe a wait in a response to GET /v1/rebalance, or return an empty string if there is none. They
// throw JsonError if the response is malformed.
std::string describeMassFailure(const JsonBody& rebalance);
std::string describeAwaitedSink(const JsonBody& rebalance);

// Records the partition in `cluster.inOneZone` if it has several owners, and all are in one zone. `zones` has
// the zone of each node.
void noteZoneRisk(ClusterResponse& cluster, const std::map<std::string, std::string>& zones,
                  const std::string& partition, const std::set<std::string>& owners);
// Returns one finding per zone whose loss would lose partitions. There is none while a rebalance runs, or if
// no second zone could take copies.
std::vector<std::string> zoneFindings(const ClusterResponse& cluster);

// Returns a warning if the partitions are too few to spread evenly, or an empty string. It is not a finding,
// because the count cannot be changed and `check` would fail for ever.
std::string partitionCountWarning(const ClusterResponse& cluster);

}  // namespace clusterkit::diagnosis
