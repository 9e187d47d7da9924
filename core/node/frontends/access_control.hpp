// Creates the access control that all HTTP threads of a node share.
#pragma once

#include <memory>

#include "api/common/access_gate.hpp"
#include "config/settings.hpp"
#include "runtime/log.hpp"

namespace clusterkit {

// Creates the access control, and writes a new operator token, which blocks. If the token cannot be written,
// it logs a warning, and the node runs without one. `wasClosed` is AccessMemory::wasClosed(). `log` must
// outlive the result.
std::shared_ptr<http::AccessControl> makeAccessControl(const Settings& settings, bool wasClosed, Log& log);

}  // namespace clusterkit
