// `clusterkit kv put --ephemeral`: a key that exists while the CLI runs.
#pragma once

#include <string>

#include "cli/common/commands.hpp"

namespace clusterkit::cli {

// Sets the key in a session, and blocks until SIGINT, SIGTERM or SIGHUP, which delete the key. Throws
// CommandFailed if the session is lost, and ClientError if the key cannot be set. The process must have no
// other thread that accepts these signals.
void putEphemeral(const Session& session, const Arguments& arguments, const std::string& value);

}  // namespace clusterkit::cli
