// What a node's HTTP threads have together to decide who may do what. [ctl]
#pragma once

#include <memory>

#include "api/common/access_gate.hpp"
#include "config/settings.hpp"
#include "runtime/log.hpp"

namespace clusterkit {

// `wasClosed`: see AccessMemory. `log` outlives it. Without room for the operator's token the node starts all the same, and has none.
std::shared_ptr<http::AccessControl> makeAccessControl(const Settings& settings, bool wasClosed, Log& log);

}  // namespace clusterkit
