// Text that was pasted from a web page or a document has no-break spaces and invisible characters, which its
// author cannot tell from a space or from nothing. Here, a blank is either of these, or ASCII white space.
// The functions are for what people type, not for protocols and stored data. They are pure, and keep bytes
// that are not UTF-8.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "base/text.hpp"
#include "base/utf8.hpp"

namespace clusterkit {

// Returns whether the character is white space beyond ASCII.
constexpr bool isUnicodeSpace(char32_t c) {
  return (c >= 0x2000 && c <= 0x200A) ||
         std::u32string_view(U"\u0085\u00A0\u1680\u2028\u2029\u202F\u205F\u3000").contains(c);
}

// Returns whether the character has no width: a soft hyphen, a joiner, a mark of direction, and so on.
constexpr bool isInvisible(char32_t c) {
  return c == 0xAD || c == 0x61C || c == 0x180E || (c >= 0x200B && c <= 0x200F) ||
         (c >= 0x202A && c <= 0x202E) || (c >= 0x2060 && c <= 0x206F) || c == 0xFEFF;
}

// Removes the first character of a text that is not empty, and returns it. A stray byte counts as U+FFFD.
inline char32_t takeCharacter(std::string_view& text) {
  const Utf8Character first = firstUtf8Character(text);
  text.remove_prefix(std::max<std::size_t>(first.length, 1));
  return first.point;
}

constexpr bool isBlankCharacter(char32_t c) {
  return std::u32string_view(U" \t\r\n").contains(c) || isUnicodeSpace(c) || isInvisible(c);
}

inline std::string_view withoutLeadingBlanks(std::string_view text) {
  for (std::string_view rest = text; !rest.empty() && isBlankCharacter(takeCharacter(rest));) text = rest;
  return text;
}

inline std::string_view withoutTrailingBlanks(std::string_view text) {
  std::size_t end = 0;
  for (std::string_view rest = text; !rest.empty();)
    if (!isBlankCharacter(takeCharacter(rest))) end = text.size() - rest.size();
  return text.substr(0, end);
}

inline std::string_view withoutOuterBlanks(std::string_view text) {
  return withoutTrailingBlanks(withoutLeadingBlanks(text));
}

// Replaces each Unicode space with an ASCII space, and removes the invisible characters.
inline std::string withPlainSpaces(std::string_view text) {
  std::string plain;
  while (!text.empty()) {
    const std::string_view before = text;
    const char32_t c = takeCharacter(text);
    if (!isInvisible(c)) plain += isUnicodeSpace(c) ? " " : before.substr(0, before.size() - text.size());
  }
  return plain;
}

// Works like splitTrimmed(), but removes all blanks around each part.
inline std::vector<std::string> splitWithoutBlanks(std::string_view text, char separator) {
  std::vector<std::string> parts = splitTrimmed(text, separator);
  for (std::string& part : parts) part = std::string(withoutOuterBlanks(part));
  return parts;
}

}  // namespace clusterkit
