// URLs of HTTP. Nothing is decoded: a server gets the path as it was written. [any] pure
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "net/address.hpp"

namespace clusterkit {

// Any text, cut where RFC 3986 cuts a URL. The parts point into the text and are not checked.
struct UrlParts {
  explicit UrlParts(std::string_view text);

  // Any host, also an empty one. Nothing for a port that is no number from 1 to 65535.
  std::optional<Address> server(std::uint16_t defaultPort) const;

  std::string_view scheme;  // empty: the text begins with its authority
  std::string_view authority;
  std::string_view target;    // path and query
  std::string_view fragment;  // with its '#'
};

struct Url {
  bool secure = false;  // https
  Address server;
  std::string target = "/";  // path and query

  bool sameServer(const Url& other) const { return secure == other.secure && server == other.server; }
  std::string authority() const;  // for the Host header: without the scheme's own port
};

// Whether the text has no blank, no control character and only ASCII.
bool isVisibleAscii(std::string_view text);

// Nothing for anything but http://host[:port][/path] and https://…
std::optional<Url> urlOf(const UrlParts& parts);
// The same, of visible ASCII and with a host that parseAddress takes.
std::optional<Url> parseUrl(std::string_view text);

// Where a redirect leads that `from` has answered with; nothing for what is no http URL.
std::optional<Url> redirected(const Url& from, std::string_view location);

}  // namespace clusterkit
