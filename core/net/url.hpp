// HTTP URLs. Nothing is percent-decoded, so a server gets the path as it was written. Everything is pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "net/address.hpp"

namespace clusterkit {

// UrlParts splits any text at the delimiters of RFC 3986. The parts point into the text, and are not
// validated.
struct UrlParts {
  explicit UrlParts(std::string_view text);

  // Returns the host, which may be empty or invalid, and the port. Returns nothing if the port is not a
  // number from 1 to 65535.
  std::optional<Address> server(std::uint16_t defaultPort) const;

  std::string_view scheme;  // This is empty if the text begins with its authority.
  std::string_view authority;
  std::string_view target;    // path and query
  std::string_view fragment;  // The fragment includes its '#'.
};

struct Url {
  bool secure = false;  // https
  Address server;
  std::string target = "/";  // path and query

  // Returns the value of the Host header, which omits the scheme's default port.
  std::string authority() const;
};

// Returns true if the text is ASCII, and has no space and no control character.
bool isVisibleAscii(std::string_view text);

// Returns nothing unless the parts have the form http[s]://host[:port][/path].
std::optional<Url> urlOf(const UrlParts& parts);
// Works like urlOf(), but also requires visible ASCII and a host that parseAddress() accepts.
std::optional<Url> parseUrl(std::string_view text);

// Resolves the Location header of a response from `from`. Returns nothing if the result is not an HTTP or
// HTTPS URL.
std::optional<Url> redirected(const Url& from, std::string_view location);

}  // namespace clusterkit
