// SHA-256 of texts and files. [any]
#pragma once

#include <string>
#include <string_view>

namespace clusterkit {

std::string sha256(std::string_view bytes);                // 32 bytes
std::string hmac(std::string key, std::string_view text);  // with SHA-256 (RFC 2104); 32 bytes

}  // namespace clusterkit
