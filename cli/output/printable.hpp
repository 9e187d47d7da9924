// Makes untrusted text safe for a terminal, and measures it. [any]
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace clusterkit::cli {

// Replaces line ends, control characters, characters that change the direction of a line, and invalid UTF-8
// by escapes such as \x1b and \u009b.
std::string printable(std::string_view text);
// Works like printable() with the escapes of JSON, so that a parser still reads the same value.
std::string printableJson(std::string_view json);

// The functions below expect text that has passed printable().
std::size_t charactersIn(std::string_view text);
std::size_t columnsOf(std::string_view text);  // A wide character takes two columns, and an accent none.
// Shortens the text to `columns`. The result ends with "..." if something was left out.
std::string cutToColumns(std::string_view text, std::size_t columns);

}  // namespace clusterkit::cli
