// The settings of the Consul-compatible API.
#pragma once

#include <functional>
#include <string>

namespace clusterkit::consul {

struct Options {
  std::string datacenter = "dc1";
  std::string version = {};  // this node's version
  // Receives the ignored fields of a registration (see IgnoredFields). It may be empty, and is called on any
  // thread.
  std::function<void(const std::string& registration, const std::string& fields)> onIgnoredFields = {};
  // Tells whether the node's own HTTP port, which serves the web UI, currently uses TLS. An empty function
  // means no. It is called on any thread.
  std::function<bool()> webUiUsesTls = {};
};

}  // namespace clusterkit::consul
