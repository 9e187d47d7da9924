#include "base/text_encoding.hpp"

#include <iconv.h>

#include <algorithm>
#include <cerrno>
#include <memory>

#include "base/text.hpp"

namespace clusterkit {

std::string utf8From(const std::string& encoding, std::string_view bytes) {
  const iconv_t opened = ::iconv_open("UTF-8", encoding.c_str());
  // On failure, iconv_open returns (iconv_t)-1.
  if (reinterpret_cast<std::intptr_t>(opened) == -1)
    throw EncodingError("is in the encoding " + inQuotes(encoding) + ", which this system cannot read", 1);
  const std::unique_ptr<void, int (*)(iconv_t)> converter(opened, &::iconv_close);

  std::string out, part(4096, '\0');
  char* from = const_cast<char*>(bytes.data());  // iconv only reads it
  std::size_t left = bytes.size();
  for (bool more = true; more;) {
    more = left > 0;  // The last call has no input, and flushes what the converter has held back.
    char* to = part.data();
    std::size_t room = part.size();
    const std::size_t done = ::iconv(converter.get(), more ? &from : nullptr, &left, &to, &room);
    const int error = errno;
    out.append(part.data(), part.size() - room);
    if (done == static_cast<std::size_t>(-1) && error != E2BIG)
      throw EncodingError("is not in the encoding " + inQuotes(encoding),
                          1 + static_cast<std::size_t>(std::count(out.begin(), out.end(), '\n')));
  }
  return out;
}

bool hasUtf16Mark(std::string_view bytes) {
  return bytes.starts_with("\xFF\xFE") || bytes.starts_with("\xFE\xFF");
}

bool hasUtf8Mark(std::string_view bytes) { return bytes.starts_with("\xEF\xBB\xBF"); }

std::string withoutUtf8Mark(const std::string& text) { return hasUtf8Mark(text) ? text.substr(3) : text; }

}  // namespace clusterkit
