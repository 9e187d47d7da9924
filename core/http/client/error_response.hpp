// An error of the API (errors.hpp) as a client reads it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/released_messages.hpp"
#include "http/client/http_client.hpp"

namespace clusterkit::http {

struct ErrorResponse {
  std::string code, message, outcome;
  // This is the current version, if the request expected another one.
  std::optional<std::uint64_t> version;
  // For a transaction, this is the position of the condition that failed.
  std::optional<std::uint64_t> condition = {};
};

// Parses the body of an error response. Returns nothing if it is not a node's error, for example a proxy's.
std::optional<ErrorResponse> parseErrorResponse(const ClientAnswer& response);

// ErrorKind distinguishes errors that share a code. A response that is not a node's error is Other.
using ErrorKind = released_messages::Kind;
ErrorKind errorKindOf(const ClientAnswer& response);

}  // namespace clusterkit::http
