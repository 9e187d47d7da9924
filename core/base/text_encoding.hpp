// Converts text from other encodings to UTF-8. [any]
#pragma once

#include <stdexcept>
#include <string>
#include <string_view>

namespace clusterkit {

struct EncodingError : std::invalid_argument {
  EncodingError(const std::string& what, std::size_t at) : std::invalid_argument(what), line(at) {}
  std::size_t line;  // The line with the error, counted from 1.
};

// Converts the bytes to UTF-8. `encoding` is a name of iconv(1), such as "UTF-16" or "ISO-8859-1". Throws
// EncodingError if the encoding is unknown or the bytes are not valid in it.
std::string utf8From(const std::string& encoding, std::string_view bytes);

// Returns whether the bytes begin with a byte-order mark of UTF-16, as Windows writes one.
bool hasUtf16Mark(std::string_view bytes);

bool hasUtf8Mark(std::string_view bytes);
std::string withoutUtf8Mark(const std::string& text);

}  // namespace clusterkit
