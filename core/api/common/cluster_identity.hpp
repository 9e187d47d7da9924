// Keeps a client from using another cluster than the one that it knows, or an older state of that cluster.
// A client names its cluster and the highest index that it has seen (http/common/client_headers.hpp). The
// functions may be called on any thread.
#pragma once

#include "api/common/backends.hpp"
#include "api/common/router.hpp"

namespace clusterkit::http {

// Returns the error "wrong_cluster". Its status is 503, so that clients and load balancers try another node.
Error wrongCluster(std::string message);

// Throws RequestError 503 "wrong_cluster" if the request names another cluster or a generation that has
// replaced this node's, or if it uses the data of a node that is a second cluster. Throws 400 for a malformed
// header. Call it before authentication, because the client must try another node instead of giving up.
void requireExpectedCluster(const Cluster& api, const Route& route, const Request& head);

// Returns true if the client has seen an index that this node, the only one of its cluster, has not applied.
// After a read barrier, that shows that the node has lost writes.
bool isClientAhead(const Cluster& api, const Request& request);

// Returns true if this caller is trusted enough to cause LocalNode::reportOldCopy(). With authentication
// enabled, only a request that needs write permission is.
bool mayReportOldCopy(const Cluster& api, const Call& call);

// Adds the cluster's id, unless clients should not bind themselves to this node's cluster. With
// `listsMembers`, it also adds the addresses of some live nodes.
void addClusterHeaders(const Cluster& api, bool listsMembers, Response& response);

}  // namespace clusterkit::http
