// The section [dns].
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "config/sections/section_schema.hpp"
#include "net/address.hpp"

namespace clusterkit {

struct DnsSettings {
  // Without an address, DNS is off.
  std::optional<Address> listen;
  // These are the other entries of the key `listen`. If the first is loopback, all are.
  std::vector<Address> alsoListen;
  std::string domain;
  Duration ttl{};
  std::vector<Address> recursors;
};

SectionSchema dnsSection();
DnsSettings readDns(const CheckedOptions& options);

}  // namespace clusterkit
