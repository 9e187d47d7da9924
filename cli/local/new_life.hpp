// What `snapshot restore` and `recover` share: their options, and the summary that they print before they
// act.
#pragma once

#include <string>
#include <vector>

#include "cli/common/commands.hpp"
#include "cli/common/facts.hpp"
#include "cluster/apply/restored_state.hpp"

namespace clusterkit::cli {

// Reads --lock-wait TIME, --keep-level and --keep-nodes. Throws UsageError.
LifeOptions lifeOptionsOf(const Arguments& arguments);

// One consequence of a restore: its topic, such as "locks", and a sentence about it.
struct Difference {
  std::string subject, text;
};
// Describes how a cluster that starts from `restored` differs from the one that wrote `copy`. Pure.
std::vector<Difference> differencesOf(const ClusterState& copy, const ClusterState& restored);
// Prints the differences on standard error. With --json, stores them in the field `afterwards` of `facts`.
void announce(const Session& session, const std::vector<Difference>& differences, Facts& facts);

}  // namespace clusterkit::cli
