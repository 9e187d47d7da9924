// The rules of sessions and locks, for any collection of values. Only apply uses this header.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "cluster/apply/apply_step.hpp"

namespace clusterkit {

// Acquires a lock, which whyNotAcquire() must have allowed. Returns the fencing number, which stays the same
// while the session holds the lock.
LogIndex acquire(ApplyStep& step, LockSpace space, const std::string& key, const std::string& session);
// Returns why the session cannot release the lock, or nullopt if it holds the lock.
std::optional<Outcome> whyNotRelease(const ClusterState& state, LockSpace space, std::string_view key,
                                     std::string_view session);
// Releases the lock without a lock delay, which is safe only if its holder has asked for that. Does nothing
// if the lock is free.
void release(ApplyStep& step, LockSpace space, std::string_view key);
// Takes the lock from a holder that may still be working, because its key is gone. The holder's lock delay
// applies. Does nothing if the lock is free.
void revoke(ApplyStep& step, LockSpace space, std::string_view key);
// Returns whether a write with this fence, which must have passed, comes from the holder of the key's lock.
bool isFenceOf(const std::optional<Fence>& fence, std::string_view key);

// Ends a session, with its locks and its prepared queries. Does nothing if there is no such session.
void endSession(ApplyStep& step, const std::string& id, SessionEnd reason);
// Ends the sessions that are bound to a node that was removed.
void endSessionsOf(ApplyStep& step, const NodeId& removed);
// Handles a restore, after which any lock may have had another holder since the backup. Nobody can acquire a
// lock for `wait`.
void doubtLocks(ApplyStep& step, Duration wait);
// Ends the sessions that depend on this check of the node.
void failedCheck(ApplyStep& step, const NodeId& node, std::string_view check);

}  // namespace clusterkit
