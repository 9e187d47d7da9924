// Creates the access control that all HTTP threads of a node share.
#pragma once

#include <memory>

#include "api/common/access_gate.hpp"
#include "config/settings.hpp"
#include "runtime/log.hpp"

namespace clusterkit {

// Creates the access control, and writes a new operator token, which blocks. If the token cannot be written,
// it logs a warning, and the node runs without one. `log` must outlive the result.
std::shared_ptr<http::AccessControl> makeAccessControl(const Settings& settings, Log& log);

// Applies the settings that a reload may change. Only one thread at a time may call it.
void configureAccess(http::AccessControl& control, const Settings& settings);

}  // namespace clusterkit
