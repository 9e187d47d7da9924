#include "http/client/error_response.hpp"

#include "base/json_body.hpp"

namespace clusterkit::http {

std::optional<ErrorResponse> parseErrorResponse(const ClientAnswer& response) {
  try {
    if (const auto error = JsonBody(response.body).object("error"))
      return ErrorResponse{error->requiredText("code"), error->requiredText("message"),
                           error->requiredText("outcome"), error->number("version"),
                           error->number("condition")};
  } catch (const JsonError&) {
    // The body is not JSON, or comes from another program.
  }
  return std::nullopt;
}

ErrorKind errorKindOf(const ClientAnswer& response) {
  const auto error = response.status >= 400 ? parseErrorResponse(response) : std::nullopt;
  return error ? released_messages::kindOf(error->message) : ErrorKind::Other;
}

}  // namespace clusterkit::http
