// How a node reaches etcd.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "net/address.hpp"
#include "tls/context.hpp"

namespace clusterkit::etcd::v3 {

struct Settings {
  std::vector<Address> endpoints;  // in the order in which they are tried
  bool secure = false;             // TLS, to all endpoints
  tls::Files files;
  std::string user, password;  // both or none
  std::chrono::nanoseconds timeout = std::chrono::seconds(1);
  std::uint64_t maxRequest = 1536u << 10;
  std::uint64_t quota = 0;  // 0 = what etcd tells, or else its default
  bool compact = false;
};

// Sets `endpoints` and `secure` from the option's items, and checks the other options against each other.
// Throws Error(CK_INVALID) that names the option. Pure.
Settings withEndpoints(Settings settings, const std::vector<std::string>& items);

}  // namespace clusterkit::etcd::v3
