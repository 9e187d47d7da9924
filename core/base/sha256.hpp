// SHA-256 of texts and files. [any]
#pragma once

#include <string>
#include <string_view>

namespace clusterkit {

std::string sha256(std::string_view bytes);  // 32 bytes

}  // namespace clusterkit
