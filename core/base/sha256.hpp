// SHA-256 and its HMAC. [any]
#pragma once

#include <string>
#include <string_view>

namespace clusterkit {

std::string sha256(std::string_view bytes);  // Returns the 32 raw bytes of the digest.
// Returns the 32 raw bytes of HMAC-SHA-256 (RFC 2104).
std::string hmac(std::string key, std::string_view text);

}  // namespace clusterkit
