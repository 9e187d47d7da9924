// The default ID of a cluster-wide instance, which the library and the CLI share.
#pragma once

#include <cstdint>
#include <string>

namespace clusterkit {

// Returns NAME@ADDRESS:PORT, so that replicas get different IDs, and a restarted program gets its former one.
// This machine's name replaces a wildcard address, and a hash replaces the address of an ID that would be too
// long. The clients of all languages derive the same ID.
std::string derivedInstanceId(const std::string& name, const std::string& address, std::uint64_t port);

}  // namespace clusterkit
