// The nodes and the owners of partitions, parsed from responses to GET /v1/map.
#pragma once

#include <clusterkit/answers.hpp>
#include <clusterkit/cluster_node.hpp>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/json_body.hpp"
#include "clients/cpp/client/shared_array.hpp"
#include "http/client/http_client.hpp"

namespace clusterkit {

using NodesById = std::map<std::string, ClusterNode>;

// Returns the target that gets the changes since `cursor`, or the whole map if `cursor` is empty.
inline std::string mapChangesTarget(const std::string& cursor) {
  return cursor.empty() ? "/v1/map" : "/v1/map?since=" + cursor;
}

// MapUpdate is one response, with either the whole map or its changes.
struct MapUpdate {
  ClusterId cluster;
  LogIndex index;
  std::string cursor;
  bool full = true;
  // This is null if the nodes have not changed.
  std::shared_ptr<const NodesById> nodes;
  // The keys are partition numbers.
  std::map<std::uint32_t, JsonBody> partitions;
};

struct Topology {
  ClusterId cluster;
  // This is the applied index of the state from which the map was read.
  LogIndex index;
  SharedArray<Partition> partitions;
  std::shared_ptr<const NodesById> nodes;

  // Returns the map after the update. Throws JsonError if a partition is malformed.
  Topology with(const MapUpdate& update) const;
  const Partition& partitionOf(std::string_view key) const;
};

// Returns true if `received` may replace `known`. It may not if its node lags, or was left behind by a
// recovery of the cluster.
bool isNewer(const Topology& received, const Topology& known);

// Sends another GET request to the cluster.
using AskNode = std::function<http::ClientAnswer(const std::string& target)>;

// Parses a response and its `body`, for a client that has `knownCount` partitions. If the response has only
// the ports of nodes (http.ip_format), `ask` fetches the addresses. Throws JsonError if the response is no
// cluster map, or changes a partition that the client lacks.
MapUpdate parseMapUpdate(const http::ClientAnswer& response, const JsonBody& body, std::size_t knownCount,
                         const AskNode& ask);

}  // namespace clusterkit
