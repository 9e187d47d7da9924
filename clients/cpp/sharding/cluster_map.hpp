// Who owns what, as GET /cluster of any node tells it: for stores and clients that are not in a node's process.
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

// Over HTTP nodes have names. Each gets a number here, the same in every map of this object.
class ClusterMapReader {
 public:
  MemberId memberOf(const std::string& nodeId);
  // Of an answer to GET /cluster of this client's node. Throws std::runtime_error for what is none, or when the cluster
  // has another `handoff` than safe.
  ClusterMap read(const http::ClientAnswer& answer, http::HttpClient& client);

 private:
  PartitionOwnership ownershipOf(const Partition& known, const JsonBody& json);

  std::map<std::string, MemberId> members_;
};

}  // namespace clusterkit
