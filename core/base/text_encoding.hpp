// Text that was saved in another encoding, as UTF-8. [any]
#pragma once

#include <stdexcept>
#include <string>
#include <string_view>

namespace clusterkit {

struct EncodingError : std::invalid_argument {
  EncodingError(const std::string& what, std::size_t at) : std::invalid_argument(what), line(at) {}
  std::size_t line;  // 1 is the first
};

// `encoding` is a name of iconv(1), such as "UTF-16" or "ISO-8859-1". Throws EncodingError: unknown
// encoding, or bytes that are not in it.
std::string utf8From(const std::string& encoding, std::string_view bytes);

// Whether the bytes begin with the byte-order mark of UTF-16, as Windows writes it.
bool hasUtf16Mark(std::string_view bytes);

bool hasUtf8Mark(std::string_view bytes);
std::string withoutUtf8Mark(const std::string& text);

}  // namespace clusterkit
