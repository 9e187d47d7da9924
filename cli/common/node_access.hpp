// Who the command is to the nodes that it asks.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "cli/common/command_line.hpp"
#include "cli/common/logins.hpp"

namespace clusterkit::cli {

// As the request says; without a token in it that of the first of its addresses that has a login. Throws UsageError.
std::shared_ptr<const http::ClientAccess> accessOf(const Request& request, const Logins& logins);

// Under which a login at the address is kept: one without TLS is another.
std::string loginAddress(const std::string& address, const http::ClientAccess* access);

// Whether others on the way to this address could read the token.
bool showsTokenInTheClear(const std::string& address, const http::ClientAccess* access);

// For any node of the cluster. The first time that the token would go over a network in the clear, a line on standard
// error says so. [any]
std::unique_ptr<http::HttpClient> clientFor(const std::string& address,
                                            std::shared_ptr<const http::ClientAccess> access,
                                            http::ClientTimeouts timeouts = {});

// For the first of `nodes` that says that it is ready, so that the command's own request is sent only once. If none does: for
// the first that responds, else for the first that took the connection, else for the first of all. `nodes` is not empty.
std::unique_ptr<http::HttpClient> clientForAnyOf(const std::vector<std::string>& nodes,
                                                 const std::shared_ptr<const http::ClientAccess>& access);

// Input may take long, and the chosen node may have gone meanwhile. Null: the session has no other node.
std::unique_ptr<http::HttpClient> clientAfterInput(const Session& session);

}  // namespace clusterkit::cli
