// Parses timestamps in requests.
#pragma once

#include <optional>
#include <string_view>

#include "clusterkit/types.hpp"

namespace clusterkit::http {

// Parses a time such as "2026-01-31T12:03:00Z", optionally with a fraction or an offset, in the years 1970 to
// 2200. Returns nothing for any other text.
std::optional<WallTime> parseRfc3339(std::string_view text);

}  // namespace clusterkit::http
