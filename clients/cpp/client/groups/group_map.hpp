// The owners of a group's partitions, parsed from a response to GET /v1/groups/{group}/map.
#pragma once

#include <clusterkit/group_router.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "http/client/http_client.hpp"

namespace clusterkit {

struct GroupMap {
  ClusterId cluster;
  std::uint64_t version = 0;
  // This is the number of partitions, or 0 in a group of tasks.
  std::uint32_t numbered = 0;
  // Every partition has an entry. It is empty while no worker holds the partition. Addresses and zones are in
  // `workers`.
  std::map<std::string, std::optional<GroupOwner>, std::less<>> owners;
  std::map<std::string, GroupOwner> workers = {};
  std::string cursor = {};
  // If this is false, the map has only what has changed.
  bool full = true;
  std::vector<std::string> removedPartitions = {}, removedWorkers = {};

  // Applies a newer map. Afterwards `update` may have the replaced content, which the caller can free outside
  // a lock.
  void apply(GroupMap& update);
  // Returns the partition of `key`. In a group of tasks the key is the task's name, and may be unknown.
  std::optional<std::string> partitionOf(std::string_view key) const;
  std::optional<GroupOwner> owner(std::string_view key) const;
  // Returns true if this map comes from a node that lags, or that was left behind by a recovery of the
  // cluster.
  bool isOlderThan(const GroupMap& known) const;
};

// Throws JsonError if the response is no group map.
GroupMap parseGroupMap(const http::ClientAnswer& response);

}  // namespace clusterkit
