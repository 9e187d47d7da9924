// The TLS of a node's HTTP server, from its configuration.
#pragma once

#include <memory>

#include "config/settings.hpp"
#include "runtime/log.hpp"
#include "tls/server_context.hpp"

namespace clusterkit {

// Null when the configuration has no certificate. Throws ConfigError, which names the key, for files that cannot be
// used. Files that change later are reported to `log`, which outlives the context.
std::shared_ptr<tls::ServerContext> serverTls(const Settings& settings, Log& log);

}  // namespace clusterkit
