// Compares ClusterKit with Consul through Consul's API: lists of a service with 1,000 instances, and 1,000
// watchers of that service.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "load/settings.hpp"

namespace clusterkit::bench {

struct Catalog {
  std::string name;
  std::function<std::uint16_t()> leaderPort;
  std::vector<pid_t> pids;
};

// Registers the service, measures what `settings` asks for, and prints the results. The first of `catalogs`
// must be ClusterKit.
void measureDiscovery(const std::vector<Catalog>& catalogs, const ThroughputSettings& settings);

}  // namespace clusterkit::bench
