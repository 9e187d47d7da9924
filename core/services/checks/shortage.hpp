// Handles the node's own lack of descriptors, threads or memory, which says nothing about a service's health.
#pragma once

#include <cstddef>
#include <cstdint>

namespace clusterkit {

// CheckPace classifies a check by the duration of its last run.
enum class CheckPace : std::uint8_t { Quick, Untried, Slow };

// Returns how much of `room` may be in use when a run of this pace starts. Slow checks leave an eighth for
// untried checks, and those leave another eighth for quick checks.
constexpr std::size_t shareOf(std::size_t room, CheckPace pace) {
  return room - room / 8 * static_cast<std::size_t>(pace);
}

bool isShortage(int error);  // Returns true if the errno means that the node lacks a resource.
// Returns true if this process cannot open a file now. Use it for failures that have no errno. [any]
bool lacksDescriptors();

}  // namespace clusterkit
