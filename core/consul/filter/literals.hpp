// Values in Go's syntax. Each function returns nothing for a malformed text.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace clusterkit::consul::filter {

// The length of the string in double quotes with which `text` begins, both quotes included.
std::optional<std::size_t> quotedLength(std::string_view text);
// `text` is what stands between double quotes.
std::optional<std::string> unescaped(std::string_view text);
// With a sign, the prefixes 0b, 0o, 0 and 0x, and underscores between digits.
std::optional<std::int64_t> integerOf(std::string_view text);
std::optional<bool> booleanOf(std::string_view text);

}  // namespace clusterkit::consul::filter
