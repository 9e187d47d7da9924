// Values among other text.
#pragma once

#include <cstddef>
#include <string>

#include "base/json_body.hpp"
#include "cli/common/commands.hpp"

namespace clusterkit::cli {

// The value of an entry of the API. A pipe gets all of it; a terminal one line's worth, and of binary data only the size.
Span valueSpan(const JsonBody& entry, const Terminal& terminal, std::size_t columnsBefore);

// As checked(), and it tells a node without this route from other refusals.
std::string valuesResponse(const http::ClientAnswer& response, const std::string& feature);
bool lacksRoute(const http::ClientAnswer& response);

}  // namespace clusterkit::cli
