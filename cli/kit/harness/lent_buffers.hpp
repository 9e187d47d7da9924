// Buffers that the kit hands to a plugin, which must drop each exactly once. [any]
#pragma once

#include <clusterkit/plugin.h>

#include <cstddef>
#include <string>

namespace clusterkit::kit {

ck_buf lendBuffer(const void* holder, std::string bytes);
std::size_t buffersHeldBy(const void* holder);

}  // namespace clusterkit::kit
