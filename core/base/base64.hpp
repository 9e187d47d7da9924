#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace clusterkit {

// Encodes with the standard alphabet and padding, without line breaks.
std::string toBase64(std::string_view bytes);
// Decodes the text. Returns nothing if it is not valid Base64.
std::optional<std::string> fromBase64(std::string_view text);

}  // namespace clusterkit
