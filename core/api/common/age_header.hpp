// Adds X-ClusterKit-Age-Ms to lookups, maps, and lists of nodes and services, which a node serves from its
// own state even while it is cut off. Any thread may call this.
#pragma once

#include "api/common/backends.hpp"
#include "http/common/message.hpp"

namespace clusterkit::http {

// Call it just before the response is sent, so that cached bodies, 304s and long polls get the present age.
// It leaves errors, other routes and responses that already have the header unchanged.
void addAgeHeader(const Cluster& api, const Request& request, Response& response);

}  // namespace clusterkit::http
