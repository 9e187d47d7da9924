// The part of an address that says where to connect. [any] pure
#pragma once

#include <string_view>

namespace clusterkit {

// Of "http://user@host:80/path", or any part of it that has the host: "host:80".
constexpr std::string_view parseAuthority(std::string_view text) {
  if (const std::size_t scheme = text.find("://"); scheme != std::string_view::npos)
    text.remove_prefix(scheme + 3);
  text = text.substr(0, text.find_first_of("/?#"));
  if (const std::size_t user = text.rfind('@'); user != std::string_view::npos) text.remove_prefix(user + 1);
  return text;
}

}  // namespace clusterkit
