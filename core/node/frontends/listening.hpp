// The ports of a node. [ctl]
#pragma once

#include <memory>
#include <vector>

#include "cluster/replication/coordinator.hpp"
#include "config/settings.hpp"
#include "dns/server.hpp"
#include "http/server/http_server.hpp"
#include "runtime/log.hpp"

namespace clusterkit {

// `tls`: null without TLS.
http::ServerOptions serverOptions(const HttpSettings& settings, std::shared_ptr<tls::ServerContext> tls);
// Of the port for clients of Consul, which keep a connection for each service that they watch.
http::ServerOptions consulServerOptions(const Settings& settings, std::shared_ptr<tls::ServerContext> tls);

// Listens at once. Throws NodeFailure, whose text begins with `where`.
std::unique_ptr<http::HttpServer> listenFor(const http::ServerOptions& options,
                                            const std::vector<http::RequestHandler*>& handlers,
                                            const std::string& where = {});

std::unique_ptr<dns::Server> dnsServer(const Settings& settings, const Coordinator& coordinator, Log& log);

}  // namespace clusterkit
