// Explains waits for copy hooks. The replicated state does not have a hook's errors, so the remedies lead to
// the command that does. The functions are pure.
#pragma once

#include "cluster/model/copy_waits.hpp"
#include "explain/explanation.hpp"

namespace clusterkit::explain {

// Returns a wait if handoff is safe, and neither a copy hook nor an application store has ever started.
std::optional<Wait> waitForFirstHook(const ClusterState& state);

// `task` is what the node's hook has to do, such as "copy partition-3".
Wait waitForHook(const ClusterState& state, MemberId node, const std::string& task,
                 std::optional<WallTime> since);

// Returns a sentence on data that the servers of `nodes` do not drop. Both arguments are formatted lists.
std::string describeKeptData(const std::string& nodes, const std::string& partitions);

// Returns the wait of a data hook's copies in whole sentences.
Wait waitForCopy(const CopyWait& wait);

}  // namespace clusterkit::explain
