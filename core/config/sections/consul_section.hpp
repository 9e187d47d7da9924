// The section [consul].
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "config/sections/http_section.hpp"
#include "config/sections/section_schema.hpp"

namespace clusterkit {

struct ConsulSettings {
  // Without an address, Consul's API is off.
  std::optional<Address> listen;
  // These are the other entries of the key `listen`. If the first is loopback, all are.
  std::vector<Address> alsoListen;
  std::string datacenter;
  bool tls = false;
};

SectionSchema consulSection();
ConsulSettings readConsul(const CheckedOptions& options, const HttpSettings& http);

}  // namespace clusterkit
