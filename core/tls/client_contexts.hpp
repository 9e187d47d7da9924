// A process-wide cache of the TLS contexts of clients.
#pragma once

#include "tls/context.hpp"

namespace clusterkit::tls {

// Returns the context for `files`. Connections with the same files share one, as long as the files are
// unchanged, so call this for each connection. Throws SetupError. [any]
std::shared_ptr<const Context> clientContext(const Files& files);

}  // namespace clusterkit::tls
