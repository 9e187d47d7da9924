#include "options/lookalikes.hpp"

#include <cstdint>
#include <format>

#include "base/blanks.hpp"

namespace clusterkit {
namespace {

// Returns the ASCII character for which `c` is typed, or 0.
char asciiFor(char32_t c) {
  constexpr char32_t kFullWidthOffset = 0xFEE0;
  if (c >= 0xFF01 && c <= 0xFF5E) return static_cast<char>(c - kFullWidthOffset);
  if ((c >= 0x2010 && c <= 0x2015) || c == 0x2212) return '-';
  if (c == 0x3001) return ',';
  if (c == 0x3002) return '.';
  return '\0';
}

}  // namespace

std::string firstLookalike(std::string_view text) {
  while (!text.empty()) {
    const char32_t c = takeCharacter(text);
    const auto number = static_cast<std::uint32_t>(c);
    if (isInvisible(c)) return std::format("the invisible character U+{:04X}", number);
    if (isUnicodeSpace(c)) return std::format("the Unicode space U+{:04X}", number);
    if (asciiFor(c) != '\0') return std::format("U+{:04X} in place of '{}'", number, asciiFor(c));
  }
  return {};
}

std::string lookalikeHint(std::string_view text) {
  for (const std::string& part : splitWithoutBlanks(text, ','))
    if (const std::string name = firstLookalike(part); !name.empty()) return "; it has " + name;
  return {};
}

bool startsWithLongDash(std::string_view word) {
  return !word.empty() && asciiFor(takeCharacter(word)) == '-' && !word.empty();
}

bool hasWideComma(std::string_view list) {
  bool isQuoted = false, isInValue = false;
  while (!list.empty()) {
    const char32_t c = takeCharacter(list);
    if (c == '\\' && !list.empty() && isQuoted) takeCharacter(list);
    if (std::u32string_view(U"\"\u201C\u201D\u201E").contains(c)) isQuoted = !isQuoted;
    if (isQuoted) continue;
    if (c == '=' || c == ',') isInValue = c == '=';
    if (asciiFor(c) == ',' && (!isInValue || list.substr(0, list.find(',')).contains('='))) return true;
  }
  return false;
}

}  // namespace clusterkit
