// What a service manager hears from a node that runs: that it is alive, and what it waits for.
#pragma once

#include <functional>
#include <string>

#include "daemon/systemd_notify.hpp"
#include "facade/cluster.hpp"
#include "runtime/event_loop.hpp"

namespace clusterkit {

// "ready", or what the node waits for as /ready says it, and what it warns of.
std::string readinessOf(const facade::Cluster& api);

// Until the loop ends, which `manager` and what `status` uses outlive. Told from the loop itself, so that one
// which hangs falls silent and the manager's watchdog acts.
void reportFrom(EventLoop& loop, SystemdNotifier& manager, std::function<std::string()> status);

}  // namespace clusterkit
