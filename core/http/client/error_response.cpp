#include "http/client/error_response.hpp"

#include "base/json_body.hpp"

namespace clusterkit::http {

std::optional<ErrorResponse> parseErrorResponse(const ClientAnswer& answer) {
  try {
    if (const auto error = JsonBody(answer.body).object("error"))
      return ErrorResponse{error->requiredText("code"), error->requiredText("message"),
                           error->requiredText("outcome"), error->number("version"),
                           error->number("condition")};
  } catch (const JsonError&) {
    // The body is not JSON, or comes from another program.
  }
  return std::nullopt;
}

}  // namespace clusterkit::http
