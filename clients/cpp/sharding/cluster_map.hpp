// The ownership of partitions as GET /cluster reports it, for stores and clients outside a node's process.
#pragma once

#include <clusterkit/answers.hpp>
#include <clusterkit/cluster_node.hpp>

#include <map>
#include <string>

#include "base/json_body.hpp"
#include "clients/cpp/sharding/ownership.hpp"
#include "http/client/http_client.hpp"

namespace clusterkit {

struct ClusterMap {
  OwnershipMap ownership;
  std::map<MemberId, ClusterNode> nodes;
};

// ClusterMapReader parses cluster maps. HTTP identifies nodes by id, so the reader assigns each one a
// MemberId of its own, which is the same in all maps that it returns. It is not thread-safe.
class ClusterMapReader {
 public:
  MemberId memberOf(const std::string& nodeId);
  // Parses a response to GET /cluster. `client` is the connection that got it, and fetches addresses that the
  // response lacks. Throws std::runtime_error if the body is no cluster map, or if handoff is not safe.
  ClusterMap read(const http::ClientAnswer& answer, http::HttpClient& client);

 private:
  PartitionOwnership ownershipOf(const Partition& known, const JsonBody& json);

  std::map<std::string, MemberId> members_;
};

}  // namespace clusterkit
