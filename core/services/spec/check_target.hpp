// The targets of HTTP and gRPC checks. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "net/url.hpp"
#include "services/spec/service_check.hpp"

namespace clusterkit {

// HttpTarget is the parsed form of http[s]://[user[:password]@]host[:port][/path].
struct HttpTarget {
  Url url;
  struct Login {
    std::string user, password;  // Both are percent-decoded.
  };
  std::optional<Login> login = {};
};
// Returns nothing if the text is malformed.
std::optional<HttpTarget> parseHttpTarget(std::string_view text);

// GrpcTarget is the parsed form of host:port[/service].
struct GrpcTarget {
  Address server;
  std::string service;  // Empty means the server as a whole.
};
// Returns nothing if the address is malformed, is a wildcard, or has port 0.
std::optional<GrpcTarget> parseGrpcTarget(std::string_view text);

// Returns true for an HTTP check whose URL contains a user.
bool hasLogin(const CheckSpec& check);
// These hide the user, the password and the query of a URL, for responses and messages.
std::string shownUrl(std::string_view url);
std::string shownTarget(const CheckSpec& check);
// Returns true if the target has the placeholder of shownTarget() in place of its credentials or its query.
bool hasHiddenParts(const CheckSpec& check);

}  // namespace clusterkit
