// The token of a request: Consul's clients have three places for it.
#pragma once

#include "http/common/message.hpp"

namespace clusterkit::consul {

// The head as http::AccessGate reads it: with the token in Authorization, and without one that is none of ours while
// access is open. Many clients send whatever somebody once wrote into their configuration.
http::Request withToken(const http::Request& head, bool accessClosed);

}  // namespace clusterkit::consul
