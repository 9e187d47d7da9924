// What the port for Consul's clients says of this cluster.
#pragma once

#include <functional>
#include <string>

namespace clusterkit::consul {

struct Options {
  std::string datacenter = "dc1";
  std::string version = {};  // of this node
  // Below feature level 2: see IgnoredFields. [any thread]
  std::function<void(const std::string& registration, const std::string& fields)> onIgnoredFields = {};
  // Whether the node's own HTTP port, which serves the web UI, uses TLS now. Empty means no. [any thread]
  std::function<bool()> webUiUsesTls = {};
};

}  // namespace clusterkit::consul
