// Where a client finds the API of a node. [any] pure
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "http/client/client_access.hpp"
#include "net/address.hpp"

namespace clusterkit::http {

struct NodeUrl {
  std::optional<Scheme> scheme;  // Plain or Tls; nothing: the text names none
  Address server;
  std::string path;  // goes before each route: empty, or "/a/b" without a '/' at its end

  std::string withoutScheme() const { return toString(server) + path; }
};

// "host:port", or "http://host[:port][/path]" and the same with https. The scheme may have capitals, and stands for
// port 80 or 443. Throws std::invalid_argument with one line that says what is wrong, and shows no password.
NodeUrl parseNodeUrl(std::string_view text);

// Whether the text begins with https://, in any case.
bool namesTls(std::string_view text);

// What one node may tell another as its address: it has a port and no path.
bool isPeerAddress(std::string_view text);

}  // namespace clusterkit::http
