// Buffers that the kit hands to a plugin, which must drop each exactly once. [any]
#pragma once

#include <clusterkit/plugin.h>

#include <cstddef>
#include <string>

namespace clusterkit::kit {

// Returns a buffer that owns `bytes`, and records it for `holder`. Dropping it twice fails the rule.
ck_buf lendBuffer(const void* holder, std::string bytes);
// Returns how many buffers of `holder` have not been dropped.
std::size_t buffersHeldBy(const void* holder);

}  // namespace clusterkit::kit
