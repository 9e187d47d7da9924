// Calls the endpoint of a route so that its refusals are linearizable.
//
// An endpoint may check a write against this node's state before it proposes anything, but that state may
// lack a write that another node has acknowledged. So a refusal is not sent at once: the node passes a read
// barrier and calls the endpoint a second time, and that call decides. A request that passes its checks pays
// nothing. An endpoint must therefore have no effects before it throws.
#pragma once

#include <cstddef>

#include "api/common/backends.hpp"
#include "api/common/router.hpp"

namespace clusterkit::http {

// Calls `endpoint` on the caller's thread. It is called a second time, on the HTTP loop, if it refuses a
// write with Applied::no and as not found, as a conflict, or with 500, which Consul's API uses for both. All
// other errors propagate. If the barrier fails by `deadline`, that failure is the response. What `endpoint`
// refers to must live as long as the server.
void callEndpoint(const Cluster& api, const Endpoint& endpoint, Call& call, MonotonicTime deadline);

// Makes sure that this node's state is current before an endpoint draws any other conclusion from what the
// state lacks. In the first call it throws, which causes the second call. In the second call it returns.
void requireCurrentState(const Call& call);

// Parsing this much JSON takes a few milliseconds, or about 30 ms if it consists of tiny objects.
inline constexpr std::size_t kMaxInlineBody = 64 * 1024;

// Wraps an endpoint that parses a body which may be large. A request with more than `maxInline` bytes is
// handled on the render thread, with a copy of the request, so that parsing does not delay the other clients
// of the HTTP loop. `endpoint` must therefore be thread-safe. `api` must live as long as the server.
Endpoint offloadLargeBodies(const Cluster& api, Endpoint endpoint, std::size_t maxInline = kMaxInlineBody);

}  // namespace clusterkit::http
