// Decides which instance a request to /v1/services/{name}/{id} means. A request never reaches the instance of
// another node unless it names that node, or the instance is cluster-wide.
//
// Call these functions from an endpoint, before it has any effect: they may require a current state
// (endpoint_call.hpp).
#pragma once

#include <optional>
#include <string>

#include "api/common/backends.hpp"
#include "api/common/router.hpp"

namespace clusterkit::http {

struct NamedInstance {
  NodeId node;
  std::string service, id;
};

// Returns the instance with the path's name and ID on `node`. Without `node`, that is this node's instance,
// or else the cluster-wide one. The caller checks that it exists.
NamedInstance namedInstance(const Cluster& api, const ClusterState& state, const Call& call,
                            const std::optional<NodeId>& node);

// Returns the ID under which a cluster-wide instance is stored. That is `id`, unless it is NAME@ADDRESS:PORT,
// and the instance at that address has the ID NAME.
std::string storedId(const ClusterState& state, const std::string& name, const std::string& id);

// Chooses the node for a registration that names none. At first, `service.node` is this node. A cluster-wide
// instance stays where it is while that node is up, so its checks keep running. It keeps its former nodes
// unless its address changes. Throws RequestError (409) if `service` is not cluster-wide, but another node
// has a cluster-wide instance with its id.
void placeRegistration(const ClusterState& state, const Call& call, ServiceRecord& service);

// Returns whether `node` is a member that runs its checks.
bool runsChecks(const ClusterState& state, const NodeId& node);

}  // namespace clusterkit::http
