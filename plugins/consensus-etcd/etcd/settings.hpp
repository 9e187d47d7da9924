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
  bool secure = false;             // Whether all endpoints use TLS.
  tls::Files files;
  std::string serverName;      // The name that etcd's certificates must have; empty = the endpoint's host.
  std::string user, password;  // Both are set, or neither.
  std::chrono::nanoseconds timeout = std::chrono::seconds(1);
  std::uint64_t maxRequest = 1536u << 10;
  std::uint64_t quota = 0;  // In bytes; 0 = the quota that etcd reports, or else its default.
  bool compact = false;
};

// Sets `endpoints` and `secure` from the items of the option `endpoints`, and checks the other options
// against each other. Throws Error(CK_INVALID), which names the option. It does no I/O.
Settings withEndpoints(Settings settings, const std::vector<std::string>& items);
// Throws Error(CK_INVALID) if there is no endpoint.
void requireEndpoints(const Settings& settings);

}  // namespace clusterkit::etcd::v3
