// Times in requests.
#pragma once

#include <optional>
#include <string_view>

#include "clusterkit/types.hpp"

namespace clusterkit::http {

// "2026-01-31T12:03:00Z", also with a fraction or an offset, of the years 1970 to 2200. Nothing for anything else.
std::optional<WallTime> parseRfc3339(std::string_view text);

}  // namespace clusterkit::http
