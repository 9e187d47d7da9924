// The targets of HTTP and gRPC checks. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "net/url.hpp"
#include "services/spec/service_check.hpp"

namespace clusterkit {

// http[s]://[user[:password]@]host[:port][/path]
struct HttpTarget {
  Url url;
  struct Login {
    std::string user, password;  // decoded
  };
  std::optional<Login> login = {};
};
std::optional<HttpTarget> parseHttpTarget(std::string_view text);

// host:port[/service]
struct GrpcTarget {
  Address server;
  std::string service;  // empty: the server as a whole
};
std::optional<GrpcTarget> parseGrpcTarget(std::string_view text);

bool hasLogin(const CheckSpec& check);
// For responses and messages: without user and password.
std::string shownTarget(const CheckSpec& check);

}  // namespace clusterkit
