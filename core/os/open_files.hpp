// How many files and sockets this process may have open at one time.
#pragma once

#include <cstddef>
#include <cstdint>

namespace clusterkit {

// Raises the soft limit (RLIMIT_NOFILE) to `wanted`, as far as the hard limit allows, and never lowers it.
// Returns what is allowed now. Before threads and children exist, which inherit it.
std::uint64_t allowOpenFiles(std::uint64_t wanted);

// The highest descriptor numbers under the limit are reserved for the storage plugin, the transport and the sinks. The
// kernel always assigns the lowest free number, so whatever clients cause can be kept out of the reserve by looking at
// the number of a new descriptor. This needs no shared counter, and it follows changes of the limit. All functions
// may be called from any thread.
std::uint64_t reservedDescriptors(std::uint64_t limit);

enum class DescriptorUse : std::uint8_t {
  Client,   // stays below the reserve
  Check,    // may use the first quarter of the reserve, so that clients cannot stop health checks
  Refusal,  // a connection that gets one response; may use an eighth more, so that probes are answered
};
// A listener serves this many clients even if the node's own files leave them no descriptor below the reserve.
inline constexpr std::size_t kMinClientsPerListener = 8;

// The first descriptor number that `use` must not have under `limit`.
std::uint64_t descriptorCeiling(std::uint64_t limit, DescriptorUse use);
bool mayKeepDescriptor(int descriptor, DescriptorUse use);
// Whether the descriptor that is opened next may be kept.
bool mayOpenDescriptor(DescriptorUse use);

}  // namespace clusterkit
