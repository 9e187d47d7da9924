// Turns a node's settings into servers and their options.
#pragma once

#include <memory>
#include <vector>

#include "cluster/replication/coordinator.hpp"
#include "config/settings.hpp"
#include "dns/server.hpp"
#include "http/server/http_server.hpp"
#include "runtime/log.hpp"

namespace clusterkit {

// Returns the entries of a key `listen` for messages.
std::string listenText(const Address& first, const std::vector<Address>& others);

// Returns the options of the API's server. `tls` is null without TLS.
http::ServerOptions serverOptions(const HttpSettings& settings, std::shared_ptr<tls::ServerContext> tls);
// Returns the options of the server for Consul's API. One source may use all connections there, because
// Consul's clients keep a connection for each service that they watch.
http::ServerOptions consulServerOptions(const Settings& settings, std::shared_ptr<tls::ServerContext> tls);

// Creates a server that listens at once, but serves only after its start(). Throws NodeFailure, whose message
// begins with `where`, if it cannot listen.
std::unique_ptr<http::HttpServer> listenFor(const http::ServerOptions& options,
                                            const std::vector<http::RequestHandler*>& handlers,
                                            const std::string& where = {});

// Creates the DNS server; `settings.dns.listen` must be set. Throws NodeFailure if that fails. `coordinator`
// and `log` must outlive the server.
std::unique_ptr<dns::Server> dnsServer(const Settings& settings, const Coordinator& coordinator, Log& log);

}  // namespace clusterkit
