// Creates the TLS context of a node's HTTP servers from its configuration.
#pragma once

#include <memory>

#include "config/settings.hpp"
#include "runtime/log.hpp"
#include "tls/server_context.hpp"

namespace clusterkit {

// Reads the TLS files. Returns null if no certificate is configured. Throws ConfigError, which names the key,
// if a file cannot be used. Later changes of the files are reported to `log`, which must outlive the context.
std::shared_ptr<tls::ServerContext> serverTls(const Settings& settings, Log& log);

}  // namespace clusterkit
