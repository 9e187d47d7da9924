// Durations as Go programs write them: "15.0s", "1m30s", "9.998764991760254s". Pure.
#pragma once

#include <clusterkit/types.hpp>
#include <optional>
#include <string>
#include <string_view>

namespace clusterkit {

// Parses a duration without a sign, and drops fractions of a nanosecond. Returns nothing for any other text,
// and for a duration of more than about 292 years.
std::optional<Duration> parseGoDuration(std::string_view text);

}  // namespace clusterkit
