// The callbacks and the route with which a program that embeds a Node shards its own service.
// docs/develop/shard-service.md has the guide.
#pragma once

#include <clusterkit/types.hpp>
#include <functional>
#include <stop_token>
#include <string>
#include <vector>

namespace clusterkit {

// Each call runs on a thread of its own, up to 8 at a time and never two for one partition. A callback fails
// by throwing, and is then called again. When its token is stopped, it should return soon, and its result is
// ignored.
struct ShardOptions {
  // This is the service at which the instances reach each other. Each node must declare it, or the cluster
  // must follow it.
  std::string service;
  // Fetches the partition from the instance at `source`, and merges it by version. It runs while the
  // partition receives writes, and more than once for a move.
  std::function<void(const std::string& partition, const std::string& source, std::stop_token stop)> merge;
  // Deletes the partition, which no node needs from here any more. It may be called again after a restart.
  std::function<void(const std::string& partition, std::stop_token stop)> drop;
};

// A KeyRoute says where a request for a key is served. The addresses are those of ShardOptions::service.
struct KeyRoute {
  std::string partition;  // "partition-7"
  Epoch epoch;  // It rises with each change of the owners, and so orders the writes of two primaries.
  bool isLocal = false;               // This instance is the primary, and serves the request.
  std::string primary;                // The request goes there unless it is local.
  std::vector<std::string> replicas;  // They must all confirm a local write.
  MonotonicTime madeAt{};             // Node::confirm reads it.
};

}  // namespace clusterkit
