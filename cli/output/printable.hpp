// Text of other people, as a terminal may get it. [any]
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace clusterkit::cli {

// Line ends, characters that drive a terminal or turn the direction of a line, and bytes that are no UTF-8 become escapes,
// such as \x1b and \u009b.
std::string printable(std::string_view text);
// The same with the escapes of JSON, so that a parser reads what it would have read.
std::string printableJson(std::string_view json);

// These take printable text.
std::size_t charactersIn(std::string_view text);
std::size_t columnsOf(std::string_view text);  // a wide character has two, an accent none
std::string cutToColumns(std::string_view text,
                         std::size_t columns);  // ends with "..." if something is left out

}  // namespace clusterkit::cli
