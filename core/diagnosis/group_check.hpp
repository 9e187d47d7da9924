// The line `groups` of `clusterkit check`: which partitions have no worker, why, and what helps.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "diagnosis/source.hpp"

namespace clusterkit::diagnosis {

struct GroupsReport {
  std::string summary;
  std::vector<std::string> findings;
};

// Waits before the next look. False: there is no next one.
using NextLook = std::function<bool()>;
NextLook forAHandOver();  // two seconds in all

// From the state of the asked node. Nothing: the cluster has no group, or the node's version knows none.
// Throws what the client throws.
std::optional<GroupsReport> checkGroups(Source& client, const NextLook& nextLook = forAHandOver());

}  // namespace clusterkit::diagnosis
