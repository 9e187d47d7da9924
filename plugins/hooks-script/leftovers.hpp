// What a script leaves running when it ends.
#pragma once

#include <chrono>

#include "os/process_session.hpp"

namespace clusterkit::script {

// For a session whose leader has ended and been waited for: SIGTERM to whoever is left, SIGKILL to those that
// are there after `grace`. Returns at once when nobody is left.
void endLeftovers(const ProcessSession& session, std::chrono::milliseconds grace);

}  // namespace clusterkit::script
