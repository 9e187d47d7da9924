// Where the diagnosis reads a node's API. The command asks over HTTP with its user's token. A node asks as itself.
#pragma once

#include <string>

#include "base/json_body.hpp"
#include "http/client/http_client.hpp"

namespace clusterkit::diagnosis {

class Source {
 public:
  virtual ~Source() = default;
  // Blocks for a bounded time. Throws when there is no response.
  virtual http::ClientAnswer get(const std::string& target) = 0;
  virtual std::string address() const = 0;
  // Throws JsonError. A source that is asked again and again may keep what it has parsed.
  virtual JsonBody parse(const std::string& body);
};

// The body of a 2xx response. Anything else is thrown as std::runtime_error, with the API's own message.
std::string checked(const http::ClientAnswer& answer);
JsonBody parseResponse(const std::string& body);               // throws JsonError
std::string textIn(const JsonBody& object, const char* name);  // empty when it is absent

}  // namespace clusterkit::diagnosis
