// An error of the API (errors.hpp) as the one who asked reads it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "http/client/http_client.hpp"

namespace clusterkit::http {

struct ErrorResponse {
  std::string code, message, outcome;
  std::optional<std::uint64_t> version;         // the present one, when the request named another
  std::optional<std::uint64_t> condition = {};  // of a transaction: the place of the one that has failed
};

// Nothing: it is none of a node, but of a proxy or another program.
std::optional<ErrorResponse> parseErrorResponse(const ClientAnswer& answer);

}  // namespace clusterkit::http
