// What apply does with sessions and locks, for any collection of values. Internal to apply.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "cluster/apply/apply_step.hpp"

namespace clusterkit {

// After whyNotAcquire(). Returns the fencing number, which stays the same while the session holds the lock.
LogIndex acquire(ApplyStep& step, LockSpace space, const std::string& key, const std::string& session);
// Why it is not the session's to release; none: it is.
std::optional<Outcome> whyNotRelease(const ClusterState& state, LockSpace space, std::string_view key,
                                     std::string_view session);
// Whoever holds it holds it no longer, say because the value was deleted. Nothing when nobody does.
void release(ApplyStep& step, LockSpace space, std::string_view key);

// With all that it holds. Nothing when there is no such session.
void endSession(ApplyStep& step, const std::string& id, SessionEnd reason);
void endSessionsOf(ApplyStep& step, const NodeId& removed);
// After a restore: any lock may have had another holder since the copy was made. Nobody gets one for `wait`.
void doubtLocks(ApplyStep& step, Duration wait);
// Ends the sessions that depend on this check of the node.
void failedCheck(ApplyStep& step, const NodeId& node, std::string_view check);

}  // namespace clusterkit
