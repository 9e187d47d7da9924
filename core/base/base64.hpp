#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace clusterkit {

std::string toBase64(std::string_view bytes);
std::optional<std::string> fromBase64(std::string_view text);  // nothing for what is none

}  // namespace clusterkit
