// Who owns what, as an answer to GET /cluster tells it. Pure.
#pragma once

#include <clusterkit/answers.hpp>
#include <clusterkit/cluster_node.hpp>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/json_body.hpp"
#include "http/client/http_client.hpp"

namespace clusterkit {

struct Topology {
  ClusterId cluster;
  LogIndex index;  // of the state that it was read from
  std::vector<Partition> partitions;
  std::map<std::string, ClusterNode> nodes;  // by id

  const Partition& partitionOf(std::string_view key) const;
};

// Whether it takes the place of the other one: a node may lag behind, or be left behind by a recovery of the cluster.
bool isNewer(const Topology& told, const Topology& known);

// Asks the same node for something else.
using AskNode = std::function<http::ClientAnswer(const std::string& target)>;

// Throw http::RequestError when it is no such answer. `ask`: for the addresses, where the answer has only their ports
// (http.ip_format).
Topology parseTopology(const http::ClientAnswer& answer, const AskNode& ask);
JsonBody parsePartitions(const JsonBody& answer);  // by id, with what Topology leaves out

}  // namespace clusterkit
