#include "base/text_encoding.hpp"

#include <iconv.h>

#include <algorithm>
#include <cstdint>

#include "base/text.hpp"

namespace clusterkit {

std::string decodeText(std::string_view bytes, std::string encoding) {
  std::string source = encoding;
  if (hasUtf16Mark(bytes)) {
    // Unless the name has the byte order, GNU libiconv takes every U+FEFF in the text for a mark.
    source = bytes.front() == '\xFF' ? "utf-16le" : "utf-16be";
    encoding = "utf-16";
    bytes.remove_prefix(2);
  }
  if (encoding == "utf-8") return withoutUtf8Mark(bytes);
  std::string text(4 * bytes.size(), '\0');  // A character has at most four bytes in UTF-8.
  const iconv_t opened = ::iconv_open("UTF-8", source.c_str());
  // On failure, iconv_open returns (iconv_t)-1.
  if (reinterpret_cast<std::intptr_t>(opened) == -1)
    throw EncodingError("is in the encoding " + inQuotes(encoding) + ", which this system cannot read", 1);
  char *from = const_cast<char*>(bytes.data()), *to = text.data();  // iconv only reads the input.
  std::size_t unread = bytes.size(), space = text.size();
  ::iconv(opened, &from, &unread, &to, &space);
  ::iconv_close(opened);
  text.resize(text.size() - space);
  if (unread > 0)
    throw EncodingError("is not in the encoding " + inQuotes(encoding),
                        1 + static_cast<std::size_t>(std::ranges::count(text, '\n')));
  return text;
}

bool hasUtf16Mark(std::string_view bytes) {
  return bytes.starts_with("\xFF\xFE") || bytes.starts_with("\xFE\xFF");
}

std::string withoutUtf8Mark(std::string_view text) {
  return std::string(text.substr(text.starts_with("\xEF\xBB\xBF") ? 3 : 0));
}

}  // namespace clusterkit
