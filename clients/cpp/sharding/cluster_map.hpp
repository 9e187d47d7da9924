// The ownership of partitions as the HTTP API reports it, for stores and clients outside a node's process.
#pragma once

#include <clusterkit/cluster_node.hpp>

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "base/json_body.hpp"
#include "clients/cpp/client/topology.hpp"
#include "clients/cpp/sharding/ownership.hpp"
#include "http/client/http_client.hpp"

namespace clusterkit {

struct ClusterMap {
  OwnershipMap ownership;
  std::shared_ptr<const NodesById> nodes;

  std::optional<ClusterNode> nodeOf(MemberId member) const;
};

// ClusterMapReader keeps a cluster map, and updates it from responses. HTTP identifies nodes by id, so the
// reader assigns each one a MemberId of its own, which is the same in all maps that it returns. It is not
// thread-safe.
class ClusterMapReader {
 public:
  MemberId memberOf(const std::string& nodeId);
  // The map has no partitions before the first update.
  const ClusterMap& map() const { return map_; }
  const std::string& cursor() const { return cursor_; }

  // Requests and applies the changes. It returns and throws like apply().
  bool refresh(http::HttpClient& client);
  // Applies the response to a request for the changes since cursor(), and returns false if nothing has
  // changed. `client` fetches addresses that the response lacks. Throws std::runtime_error, and keeps the
  // map, if the body is no cluster map or if handoff is not safe.
  bool apply(const http::ClientAnswer& response, http::HttpClient& client);

 private:
  void takeNodes(ClusterMap& next, const MapUpdate& update, const JsonBody& body);
  PartitionOwnership ownershipOf(const JsonBody& json);

  std::map<std::string, MemberId> members_;
  ClusterMap map_;
  std::string cursor_;
};

}  // namespace clusterkit
