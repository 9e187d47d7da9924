#include "base/utf8.hpp"

#include <algorithm>
#include <boost/locale/utf.hpp>

namespace clusterkit {

namespace utf = boost::locale::utf;

Utf8Character firstUtf8Character(std::string_view bytes) noexcept {
  auto end = bytes.begin();
  const utf::code_point point = utf::utf_traits<char>::decode(end, bytes.end());
  if (!utf::is_valid_codepoint(point)) return {};
  return {point, static_cast<std::size_t>(end - bytes.begin())};
}

bool isUtf8(std::string_view bytes) noexcept {
  const auto isAscii = [](char c) { return static_cast<unsigned char>(c) < 0x80; };
  for (auto at = bytes.begin(); (at = std::find_if_not(at, bytes.end(), isAscii)) != bytes.end();)
    if (!utf::is_valid_codepoint(utf::utf_traits<char>::decode(at, bytes.end()))) return false;
  return true;
}

std::string cutUtf8(std::string_view bytes, std::size_t limit) {
  constexpr std::string_view kReplacement = "\xef\xbf\xbd";
  std::string text;
  while (!bytes.empty()) {
    const std::size_t length = utf8SequenceLength(bytes);
    const std::string_view next = length > 0 ? bytes.substr(0, length) : kReplacement;
    if (text.size() + next.size() > limit) break;
    text += next;
    bytes.remove_prefix(length > 0 ? length : 1);
  }
  return text;
}

}  // namespace clusterkit
