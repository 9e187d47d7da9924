// Parses the address of a node's API. The functions may be called on any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "http/client/client_access.hpp"
#include "net/address.hpp"

namespace clusterkit::http {

struct NodeUrl {
  // The scheme is Plain or Tls, or unset if the text names none.
  std::optional<Scheme> scheme;
  Address server;
  // This prefix goes before each route. It is empty, or like "/a/b" without a trailing slash.
  std::string path;

  std::string withoutScheme() const { return toString(server) + path; }
};

// Parses "host:port" or "http[s]://host[:port][/path]". The scheme is case-insensitive, and implies port 80
// or 443. Throws std::invalid_argument with one line that says what is wrong and shows no password.
NodeUrl parseNodeUrl(std::string_view text);

// Returns true if the text begins with https://, in upper or lower case.
bool namesTls(std::string_view text);

// Returns true if a node may advertise this address to other nodes: it is valid, and has a port but no path.
bool isPeerAddress(std::string_view text);

}  // namespace clusterkit::http
