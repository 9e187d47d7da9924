// Acquires a lock for PUT /v1/kv/{key}?acquire=, at once or after a wait in the lock's queue.
//
// The queue is at the leader (controller/leader_locks.hpp), which proposes the grant by itself. Meanwhile the
// request is a long poll for that grant in this node's state. When the wait is over, the node asks the leader
// once more, so that a refusal is definite.
#pragma once

#include <optional>

#include "api/common/backends.hpp"
#include "api/common/router.hpp"

namespace clusterkit::http {

// Responds to `call`. Without a `wait`, the request tries once, and ignores the queue. `api` must live as
// long as the server.
void acquireLock(const Cluster& api, Call& call, AcquireLock lock, std::optional<Duration> wait);

}  // namespace clusterkit::http
