// Reads the key `listen` of [http], [consul] and [dns], which is a list of addresses. The function is pure.
#pragma once

#include <vector>

#include "net/address.hpp"
#include "options/options.hpp"

namespace clusterkit {

// Returns the entries in their order, but those that are not loopback first. An entry that another one
// includes, as 0.0.0.0:80 includes 127.0.0.1:80, is left out, because the two cannot be bound together.
// The result is empty if the key is absent or empty. Throws ConfigError.
std::vector<Address> readListenList(const CheckedOptions& options);

}  // namespace clusterkit
