// What `snapshot restore` and `recover` share: their options, and what they say before they act.
#pragma once

#include <string>
#include <vector>

#include "cli/common/commands.hpp"
#include "cli/common/facts.hpp"
#include "cluster/apply/restored_state.hpp"

namespace clusterkit::cli {

// Reads --lock-wait TIME, --keep-level and --keep-nodes. Throws UsageError.
LifeOptions lifeOptionsOf(const Arguments& arguments);

struct Difference {
  std::string subject, text;
};
// What will be different in a cluster that begins as `restored`, from the one that wrote `copy`. Pure.
std::vector<Difference> differencesOf(const ClusterState& copy, const ClusterState& restored);
// To standard error; with --json as the field `afterwards` of `facts`.
void announce(const Session& session, const std::vector<Difference>& differences, Facts& facts);

}  // namespace clusterkit::cli
