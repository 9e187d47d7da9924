// Finds out whether a cluster still runs, before a restore or a recovery supersedes it.
#pragma once

#include <string>

#include "cli/common/commands.hpp"
#include "cli/local/stopped_node.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit::cli {

// Returns a clause that names a node which takes part in the cluster of `state`, or may do so. It is empty if
// there is none. The call asks the nodes of `state`, and the seeds of `stopped` or else the CLI's own
// address. It blocks for up to a few seconds for each address that does not respond.
std::string findRunningNode(const Session& session, const StoppedNode& stopped, const ClusterState& state);

}  // namespace clusterkit::cli
