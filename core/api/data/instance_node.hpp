// Decides which node's instance a request to /v1/services/{name}/{id} means. Behind a load balancer, that is
// often not the node that receives the request.
//
// Call these functions from an endpoint, before it has any effect: they may require a current state
// (endpoint_call.hpp).
#pragma once

#include "api/common/backends.hpp"
#include "api/common/router.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {

enum class InstanceRequest : std::uint8_t { StatusChange, Deregistration };

// Returns the parameter `node` if there is one. Otherwise returns this node, unless it lacks the instance and
// another node's instance is cluster-wide or unambiguous. An ID that this node has held is ambiguous, except
// for a status change of an instance with the same address and port. The caller checks that it exists.
NodeId nodeOfInstance(const Cluster& api, const ClusterState& state, ServiceApi& services, const Call& call,
                      const Query& query, InstanceRequest request = InstanceRequest::StatusChange);

// Chooses the node for a registration that names none. At first, `service.node` is this node. A cluster-wide
// instance stays where it is while that node is up, so its checks keep running. It keeps its former nodes
// unless its address changes. Throws RequestError (409) if `service` is not cluster-wide, but another node
// has a cluster-wide instance with its id.
void placeRegistration(const ClusterState& state, const Call& call, ServiceRecord& service);

// Returns whether `node` is a member that runs its checks.
bool runsChecks(const ClusterState& state, const NodeId& node);

}  // namespace clusterkit::http
