// What an HTTP check asks, out of its URL. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "net/address.hpp"

namespace clusterkit {

struct CheckUrl {
  bool secure = false;  // https
  Address server;
  std::string target = "/";  // path and query

  bool sameServer(const CheckUrl& other) const { return secure == other.secure && server == other.server; }
  std::string host() const;  // for the header: without the scheme's own port
};

// Nothing for anything but http://host[:port][/path] and https://…
std::optional<CheckUrl> parseCheckUrl(std::string_view text);

// Where a redirect leads that `from` has answered with; nothing for what is no http URL.
std::optional<CheckUrl> redirected(const CheckUrl& from, std::string_view location);

}  // namespace clusterkit
