// Helpers for the commands of the key-value store.
#pragma once

#include <cstddef>
#include <string_view>

#include "base/json_body.hpp"
#include "cli/common/commands.hpp"

namespace clusterkit::cli {

// Formats the value of an entry of the API. A pipe gets all of it. A terminal gets what fits on the line
// after `columnsBefore`, and only the size of binary data.
Span valueSpan(const JsonBody& entry, const Terminal& terminal, std::size_t columnsBefore);
Span valueSpan(std::string_view bytes, const Terminal& terminal, std::size_t columnsBefore);

}  // namespace clusterkit::cli
