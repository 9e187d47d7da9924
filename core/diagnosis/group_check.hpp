// The line `groups` of `clusterkit check`: which partitions have no worker or fail, why, and what helps.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "diagnosis/diagnosis.hpp"
#include "diagnosis/source.hpp"

namespace clusterkit::diagnosis {

struct GroupsReport {
  std::string summary;
  std::vector<std::string> findings;
};

// Waits until the groups should be read again. Returns false if they should not.
using WaitForRetry = std::function<bool()>;
WaitForRetry forAHandOver();  // allows two seconds in total for a handover

// Checks the groups in the state of the client's node. Returns nothing if the cluster has no group, or if the
// node's version does not support groups. Throws what the client throws.
std::optional<GroupsReport> checkGroups(Source& client, const WaitForRetry& waitForRetry = forAHandOver());

// Returns the subject "groups". Without a leader it is not healthy, whatever the last known state says.
Subject groupsOf(GroupsReport report, const ClusterResponse& cluster);

}  // namespace clusterkit::diagnosis
