// The nodes and the owners of partitions, parsed from a response to GET /cluster.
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
  // This is the applied index of the state from which the map was read.
  LogIndex index;
  std::vector<Partition> partitions;
  // The keys are node ids.
  std::map<std::string, ClusterNode> nodes;

  const Partition& partitionOf(std::string_view key) const;
};

// Returns true if `told` should replace `known`. It should not if its node lags, or was left behind by a
// recovery of the cluster.
bool isNewer(const Topology& told, const Topology& known);

// Sends another GET request to the cluster.
using AskNode = std::function<http::ClientAnswer(const std::string& target)>;

// Parses the response. If it has only the ports of nodes (http.ip_format), `ask` fetches the addresses.
// Throws JsonError if the response is no cluster map.
Topology parseTopology(const http::ClientAnswer& answer, const AskNode& ask);
// Returns the JSON object of partitions by id, including the fields that Topology omits. Throws JsonError.
JsonBody parsePartitions(const JsonBody& answer);

}  // namespace clusterkit
