// Extracts the host and port from an address. The function is pure.
#pragma once

#include <string_view>

namespace clusterkit {

// Returns "host:80" for "http://user@host:80/path". Scheme, user, port and path are optional. The result
// points into `text`, and is not validated.
constexpr std::string_view authorityIn(std::string_view text) {
  if (const std::size_t scheme = text.find("://"); scheme != std::string_view::npos)
    text.remove_prefix(scheme + 3);
  text = text.substr(0, text.find_first_of("/?#"));
  if (const std::size_t user = text.rfind('@'); user != std::string_view::npos) text.remove_prefix(user + 1);
  return text;
}

}  // namespace clusterkit
