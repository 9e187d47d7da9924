// What a node that joins believes about the cluster; a value that is absent is not checked.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "clusterkit/types.hpp"

namespace clusterkit {

struct JoinClaims {
  std::optional<ClusterId> cluster;
  std::optional<std::string> clusterName;
  std::optional<std::uint32_t> partitionCount;
  std::optional<std::uint32_t> protocol;
  // Of a member that comes back: under which number its data folder ran before this start. Who ran later elsewhere has
  // promised what this folder does not know.
  std::optional<std::uint64_t> previousBoot = {};
};

}  // namespace clusterkit
