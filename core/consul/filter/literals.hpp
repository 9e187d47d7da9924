// Parses literals in Go's syntax. Each function returns nothing for malformed text.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace clusterkit::consul::filter {

// Returns the length of the double-quoted string at the start of `text`, including both quotes.
std::optional<std::size_t> quotedLength(std::string_view text);
// Decodes the escapes of `text`, which is the content between double quotes.
std::optional<std::string> unescaped(std::string_view text);
// Accepts a sign, the prefixes 0b, 0o, 0 and 0x, and underscores between digits.
std::optional<std::int64_t> integerOf(std::string_view text);
std::optional<bool> booleanOf(std::string_view text);

}  // namespace clusterkit::consul::filter
