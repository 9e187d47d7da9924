// The node itself can run out of descriptors, threads and memory. That says nothing about a service.
#pragma once

#include <cstddef>
#include <cstdint>

namespace clusterkit {

// How long the last run of a check took.
enum class CheckPace : std::uint8_t { Quick, Untried, Slow };

// How much of `room` may be in use when a run begins. Checks that hang leave an eighth to new checks, and these leave an eighth
// to the quick checks.
constexpr std::size_t shareOf(std::size_t room, CheckPace pace) {
  return room - room / 8 * static_cast<std::size_t>(pace);
}

bool isShortage(int error);  // an errno
// For failures that come without an errno: whether this process can open no file now. [any]
bool lacksDescriptors();

}  // namespace clusterkit
