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

// Returns the text in UTF-8 without a byte-order mark. Bytes with the mark of UTF-16 are read as that, and
// all others in `encoding`, which is a name of iconv(1) in lower case. Throws EncodingError if the encoding
// is unknown or the bytes are not valid in it. UTF-8 is passed on unchecked.
std::string decodeText(std::string_view bytes, std::string encoding = "utf-8");

// Returns whether the bytes begin with a byte-order mark of UTF-16, as Windows writes one.
bool hasUtf16Mark(std::string_view bytes);

std::string withoutUtf8Mark(std::string_view text);

}  // namespace clusterkit
