// Tells a service manager that a running node is alive, and what it waits for.
#pragma once

#include <functional>
#include <string>

#include "daemon/systemd_notify.hpp"
#include "facade/cluster.hpp"
#include "runtime/event_loop.hpp"

namespace clusterkit {

// Returns "ready", or the reason why not as /ready gives it, followed by the node's warnings.
std::string readinessOf(const facade::Cluster& api);

// Polls `status` on `loop` until the loop ends, and reports changes and watchdog resets to `manager`. Because
// this runs on the loop, a loop that hangs triggers the watchdog. `manager` and what `status` uses must
// outlive the loop's run.
void reportFrom(EventLoop& loop, SystemdNotifier& manager, std::function<std::string()> status);

}  // namespace clusterkit
