// Adds the headers with which a client of GET /v1/map times the primary lease of its node
// (cluster/model/primary_lease.hpp). Any thread may call this.
#pragma once

#include "facade/cluster.hpp"
#include "http/common/message.hpp"

namespace clusterkit::http {

// `waited` is how long the request has been on this node. A client counts from when it sent the request, so
// without that time a long poll would use up the lease. The function leaves errors, and responses that have
// the headers already, unchanged.
void addLeaseHeaders(const facade::Cluster& api, Duration waited, Response& response);

}  // namespace clusterkit::http
