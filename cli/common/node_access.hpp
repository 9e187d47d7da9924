// Chooses the credentials and creates the HTTP clients with which the CLI contacts nodes.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "cli/common/command_line.hpp"
#include "cli/common/logins.hpp"

namespace clusterkit::cli {

// Returns the request's credentials. If they have no token, it adds that of the first address with a saved
// login. Throws UsageError.
std::shared_ptr<const http::ClientAccess> accessOf(const Request& request, const Logins& logins);

// Returns the name under which a login for the address is saved. The names differ with and without TLS.
std::string loginAddress(const std::string& address, const http::ClientAccess* access);

// Returns whether the token would travel unencrypted to another machine.
bool showsTokenInTheClear(const std::string& address, const http::ClientAccess* access);

// Creates a client for any node of the cluster. The first time that the token would cross a network
// unencrypted, it prints a warning on standard error. [any]
std::unique_ptr<http::HttpClient> clientFor(const std::string& address,
                                            std::shared_ptr<const http::ClientAccess> access,
                                            http::ClientTimeouts timeouts = {});

// Creates a client for the first of `nodes` that reports ready, so that the command's own request is sent
// only once. If none is ready, it chooses the first that responds, else the first that accepted the
// connection, else the first of all. `nodes` must not be empty.
std::unique_ptr<http::HttpClient> clientForAnyOf(const std::vector<std::string>& nodes,
                                                 const std::shared_ptr<const http::ClientAccess>& access);

// Chooses a node again, because reading the input may take long and the first node may have gone meanwhile.
// Returns null if the session has no other node.
std::unique_ptr<http::HttpClient> clientAfterInput(const Session& session);

}  // namespace clusterkit::cli
