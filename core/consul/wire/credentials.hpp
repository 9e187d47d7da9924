// Finds the token of a request, which Consul's clients may send in three places.
#pragma once

#include "http/common/message.hpp"

namespace clusterkit::consul {

// Returns a copy of `head` for http::AccessGate, with the token in the Authorization header. While
// authentication is disabled, a token that does not have ClusterKit's format is dropped, because many clients
// send a stale one from their configuration.
http::Request withToken(const http::Request& head, bool accessClosed);

}  // namespace clusterkit::consul
