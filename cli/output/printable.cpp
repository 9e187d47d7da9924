#include "cli/output/printable.hpp"

#include <locale.h>
#include <wchar.h>

#include <algorithm>

#include "base/text.hpp"
#include "base/utf8.hpp"

namespace clusterkit::cli {
namespace {

struct Character {
  std::string_view bytes;
  unsigned point;
  bool wellFormed;
};

Character takeCharacter(std::string_view& text) {
  const auto [point, length] = firstUtf8Character(text);
  const Character taken{text.substr(0, std::max<std::size_t>(length, 1)), point, length > 0};
  text.remove_prefix(taken.bytes.size());
  return taken;
}

// These are the C0 and C1 controls, the line separators, and the bidirectional embeddings, overrides and
// isolates.
bool steersTerminal(unsigned point) {
  return point < 0x20 || (point >= 0x7f && point <= 0x9f) || (point >= 0x2028 && point <= 0x202e) ||
         (point >= 0x2066 && point <= 0x2069);
}

std::string escaped(std::string_view text, bool hasByteEscapes) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const Character next = takeCharacter(text);
    if (next.wellFormed && !steersTerminal(next.point))
      out += next.bytes;
    else if (hasByteEscapes && next.bytes.size() == 1)
      out.append("\\x").append(hexOfBytes(next.bytes));
    else
      out.append("\\u").append(
          hexOfBytes(std::string{static_cast<char>(next.point >> 8), static_cast<char>(next.point)}));
  }
  return out;
}

// The C library knows the widths only in a locale with UTF-8. The user's locale may be missing on this
// machine.
std::size_t columnsOfPoint(unsigned point) {
  if (point < 0x80) return 1;
  static const locale_t unicode = ::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  if (unicode == nullptr) return 1;
  const locale_t before = ::uselocale(unicode);
  const int columns = ::wcwidth(static_cast<wchar_t>(point));
  ::uselocale(before);
  return columns < 0 ? 1 : static_cast<std::size_t>(columns);
}

}  // namespace

std::string printable(std::string_view text) { return escaped(text, true); }

std::string printableJson(std::string_view json) { return escaped(json, false); }

std::size_t charactersIn(std::string_view text) {
  return static_cast<std::size_t>(
      std::ranges::count_if(text, [](char c) { return (static_cast<unsigned char>(c) & 0xc0) != 0x80; }));
}

std::size_t columnsOf(std::string_view text) {
  std::size_t columns = 0;
  while (!text.empty()) columns += columnsOfPoint(takeCharacter(text).point);
  return columns;
}

std::string cutToColumns(std::string_view text, std::size_t columns) {
  if (columnsOf(text) <= columns) return std::string(text);
  constexpr std::string_view kMore = "...";
  std::string out;
  for (std::size_t used = kMore.size(); !text.empty();) {
    const Character next = takeCharacter(text);
    used += columnsOfPoint(next.point);
    if (used > columns) break;
    out += next.bytes;
  }
  return out.append(kMore.substr(0, columns));
}

}  // namespace clusterkit::cli
