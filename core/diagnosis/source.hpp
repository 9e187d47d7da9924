// The interface through which the diagnosis reads a node's API. The CLI uses HTTP with its user's token. A
// node sends requests with its own identity.
#pragma once

#include <string>

#include "base/json_body.hpp"
#include "http/client/http_client.hpp"

namespace clusterkit::diagnosis {

class Source {
 public:
  virtual ~Source() = default;
  // Sends a GET, and blocks for a bounded time. Throws if there is no response.
  virtual http::ClientAnswer get(const std::string& target) = 0;
  virtual std::string address() const = 0;
  // Parses a response body, or throws JsonError. A long-lived source may cache the result.
  virtual JsonBody parse(const std::string& body);
};

// Returns the body of a 2xx response. Otherwise it throws std::runtime_error with the API's own message.
std::string checked(const http::ClientAnswer& response);
JsonBody parseResponse(const std::string& body);               // throws JsonError
std::string textIn(const JsonBody& object, const char* name);  // empty if the field is absent

}  // namespace clusterkit::diagnosis
