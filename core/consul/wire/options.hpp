// What the port for Consul's clients says of this cluster.
#pragma once

#include <string>

namespace clusterkit::consul {

struct Options {
  std::string datacenter = "dc1";
  std::string version = {};  // of this node
};

}  // namespace clusterkit::consul
