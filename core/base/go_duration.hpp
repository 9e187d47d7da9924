// Times as Go programs write them: "15.0s", "1m30s", "9.998764991760254s". Pure.
#pragma once

#include <clusterkit/types.hpp>
#include <optional>
#include <string>
#include <string_view>

namespace clusterkit {

// Nothing for any other text, and for what is longer than 292 years. Parts of a nanosecond are cut off.
std::optional<Duration> parseGoDuration(std::string_view text);

}  // namespace clusterkit
