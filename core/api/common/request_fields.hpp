// Fields and parameters that several resources have. Each throws RequestError for what is not allowed.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "base/json_body.hpp"
#include "clusterkit/types.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {

std::optional<Duration> parseTime(const JsonBody& body, std::string_view name);
std::optional<std::uint32_t> parseCount(const JsonBody& body, std::string_view name);
// The parameter `wait` of a long poll.
Duration waitIn(const Query& query, Duration otherwise);

}  // namespace clusterkit::http
