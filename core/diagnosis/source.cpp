#include "diagnosis/source.hpp"

#include <stdexcept>

#include "http/client/error_response.hpp"

namespace clusterkit::diagnosis {

std::string checked(const http::ClientAnswer& response) {
  if (response.status / 100 == 2) return response.body;
  const auto refusal = http::parseErrorResponse(response);
  if (!refusal) throw std::runtime_error("status " + std::to_string(response.status) + ": " + response.body);
  throw std::runtime_error(refusal->message + " (" + refusal->code + ", " + refusal->outcome + ")");
}

JsonBody parseResponse(const std::string& body) {
  constexpr std::size_t kDeepest = 1000;  // only protects the stack
  if (body.empty()) throw JsonError("the body is empty");
  return JsonBody(body, JsonBody::Names::Exact, kDeepest);
}

JsonBody Source::parse(const std::string& body) { return parseResponse(body); }

std::string textIn(const JsonBody& object, const char* name) { return object.text(name).value_or(""); }

}  // namespace clusterkit::diagnosis
