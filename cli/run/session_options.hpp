// The options of the session that `lock` and `kv put --ephemeral` keep through the client library.
#pragma once

#include <clusterkit/client.hpp>
#include <string>

#include "cli/run/run_options.hpp"

namespace clusterkit::cli {

// Returns --ttl, or 15 seconds without it. Throws UsageError if a session cannot have that TTL.
Duration parseSessionTtl(const Arguments& arguments);
// Returns the CLI's credentials and cluster as options of the library. `access` may be null.
ClientOptions optionsOf(const http::ClientAccess* access, const KnownNodes& nodes);
// Returns the session's name, which identifies this host and process.
std::string holderName();

}  // namespace clusterkit::cli
