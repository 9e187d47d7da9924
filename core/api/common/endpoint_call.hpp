// Calls the endpoint of a route so that its refusals are linearizable.
//
// An endpoint may check a write against this node's state before it proposes anything, but that state may lack a write
// that another node has acknowledged. So a refusal is not sent at once: the node passes a read barrier and calls the
// endpoint a second time, and that call decides. A request that passes its checks pays nothing. An endpoint must
// therefore have no effects before it throws.
#pragma once

#include "api/common/backends.hpp"
#include "api/common/router.hpp"

namespace clusterkit::http {

// Runs on the HTTP loop, as does the second call. That call follows when a write is refused with Applied::no and as
// not found, as a conflict or, as Consul's API does for both, with 500. All other errors are thrown on. If the barrier
// fails by `deadline`, that failure is the response. What `endpoint` refers to must live as long as the server.
void callEndpoint(const Cluster& api, const Endpoint& endpoint, Call& call, MonotonicTime deadline);

// For an endpoint that is about to draw any other conclusion from what its state lacks. In the first call it throws, and
// so causes the second one, in which it returns.
void requireCurrentState(const Call& call);

}  // namespace clusterkit::http
