// What `snapshot restore` and `recover` share: their options, and what they say before they act.
#pragma once

#include <Poco/JSON/Object.h>

#include <string>
#include <vector>

#include "cli/common/commands.hpp"
#include "cluster/apply/restored_state.hpp"

namespace clusterkit::cli {

// Takes --lock-wait TIME and --keep-level out of the arguments. Throws UsageError.
LifeOptions takeLifeOptions(std::vector<std::string>& arguments);

struct Difference {
  std::string subject, text;
};
// What will be different in a cluster that begins as `restored`, from the one that wrote `copy`. Pure.
std::vector<Difference> differencesOf(const ClusterState& copy, const ClusterState& restored);
// To standard error; with --json as the field `afterwards` of `facts`.
void announce(const Session& session, const std::vector<Difference>& differences, Poco::JSON::Object& facts);

}  // namespace clusterkit::cli
