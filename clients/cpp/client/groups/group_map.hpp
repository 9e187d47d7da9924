// Who holds what in a group, as a response to GET /v1/groups/{group} tells it. Pure.
#pragma once

#include <clusterkit/group_router.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "http/client/http_client.hpp"

namespace clusterkit {

struct GroupMap {
  ClusterId cluster;
  std::uint64_t version = 0;
  std::string etag;
  std::uint32_t numbered = 0;                                            // partitions; 0 in a group of tasks
  std::map<std::string, std::optional<GroupOwner>, std::less<>> owners;  // of all partitions

  std::optional<std::string> partitionOf(std::string_view key) const;
  std::optional<GroupOwner> owner(std::string_view key) const;
  // A node may lag behind, or be left behind by a recovery of the cluster.
  bool isOlderThan(const GroupMap& known) const;
};

// Throws JsonError when it is no such response.
GroupMap parseGroupMap(const http::ClientAnswer& answer);

}  // namespace clusterkit
