// Keeps the user and the password of a URL out of messages and responses. Pure.
#pragma once

#include <string>
#include <string_view>

namespace clusterkit {

// Turns "http://user:password@host/" into "http://***@host/". Returns any other text unchanged.
inline std::string withCredentialsHidden(std::string_view text) {
  const std::size_t scheme = text.find("//");
  if (scheme == text.npos) return std::string(text);
  const std::string_view rest = text.substr(scheme + 2),
                         authority = rest.substr(0, rest.find_first_of("/?#"));
  std::size_t at = authority.rfind('@');
  // A port that is not a number is taken for part of a password with an unencoded '/'.
  const std::size_t colon = authority.find_last_of(":]");
  if (at == text.npos && colon != text.npos &&
      authority.find_first_not_of("0123456789", colon + 1) != text.npos)
    at = rest.rfind('@');
  if (at == text.npos) return std::string(text);
  return std::string(text.substr(0, scheme + 2)).append("***").append(rest.substr(at));
}

}  // namespace clusterkit
