// Parses fields and parameters that several resources have. The functions return nothing for an absent field,
// and throw RequestError or JsonError for an invalid value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/json_body.hpp"
#include "clusterkit/types.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {

std::optional<Duration> parseTime(const JsonBody& body, std::string_view name);
std::optional<std::uint32_t> parseCount(const JsonBody& body, std::string_view name);
// Parses the parameter `wait` of a long poll, from 0s to 5m. Returns `otherwise` if it is absent.
Duration waitIn(const Query& query, Duration otherwise);

// Returns the first occurrence of each value, so that a repeated filter multiplies neither work nor results.
std::vector<std::string> withoutRepeats(std::vector<std::string> values);

}  // namespace clusterkit::http
