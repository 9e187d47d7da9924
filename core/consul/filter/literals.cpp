#include "consul/filter/literals.hpp"

#include <charconv>

namespace clusterkit::consul::filter {
namespace {

template <class Integer>
std::optional<Integer> digitsOf(std::string_view text, int base) {
  Integer value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value, base);
  return error == std::errc{} && end == text.data() + text.size() ? std::optional(value) : std::nullopt;
}

bool appendCodePoint(std::string& out, std::uint32_t point) {
  if (point > 0x10ffff || (point >= 0xd800 && point <= 0xdfff)) return false;
  constexpr std::uint32_t kFirstByte[] = {0x00, 0xc0, 0xe0, 0xf0};
  const int more = point < 0x80 ? 0 : point < 0x800 ? 1 : point < 0x10000 ? 2 : 3;
  out += static_cast<char>(kFirstByte[more] | point >> (6 * more));
  for (int i = more - 1; i >= 0; --i) out += static_cast<char>(0x80 | (point >> (6 * i) & 0x3f));
  return true;
}

// Decodes the escape at the start of `rest`, which follows a backslash, and removes it from `rest`.
bool takeEscape(std::string_view& rest, std::string& out) {
  if (rest.empty()) return false;
  constexpr std::string_view kLetters = "abfnrtv\\\"", kMeanings = "\a\b\f\n\r\t\v\\\"";
  const char letter = rest.front();
  if (const std::size_t known = kLetters.find(letter); known != std::string_view::npos) {
    out += kMeanings[known];
    rest.remove_prefix(1);
    return true;
  }
  const bool isPoint = letter == 'u' || letter == 'U', isHex = isPoint || letter == 'x';
  const std::size_t digits = letter == 'U' ? 8 : letter == 'u' ? 4 : letter == 'x' ? 2 : 3;
  if (isHex) rest.remove_prefix(1);
  const auto value = digitsOf<std::uint32_t>(rest.substr(0, digits), isHex ? 16 : 8);
  if (!value || rest.size() < digits) return false;
  rest.remove_prefix(digits);
  if (isPoint) return appendCodePoint(out, *value);
  out += static_cast<char>(*value);
  return *value <= 0xff;
}

// Returns the base of an integer, and removes a prefix such as 0x from `text`.
int takeBase(std::string_view& text) {
  if (text.size() < 2 || text.front() != '0') return 10;
  const std::size_t letter = std::string_view("bBoOxX").find(text[1]);
  if (letter == std::string_view::npos) return 8;
  text.remove_prefix(2);
  return letter < 2 ? 2 : letter < 4 ? 8 : 16;
}

}  // namespace

std::optional<std::size_t> quotedLength(std::string_view text) {
  for (std::size_t at = 1; at < text.size(); at += text[at] == '\\' ? 2 : 1)
    if (text[at] == '"') return at + 1;
  return std::nullopt;
}

std::optional<std::string> unescaped(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const char next = text.front();
    text.remove_prefix(1);
    if (next == '\n' || (next == '\\' && !takeEscape(text, out))) return std::nullopt;
    if (next != '\\') out += next;
  }
  return out;
}

std::optional<std::int64_t> integerOf(std::string_view text) {
  std::string digits = text.starts_with('-') ? "-" : "";
  if (text.starts_with('-') || text.starts_with('+')) text.remove_prefix(1);
  const bool strayUnderscore =
      text.starts_with('_') || text.ends_with('_') || text.find("__") != std::string_view::npos;
  if (strayUnderscore || text.find('-') != std::string_view::npos) return std::nullopt;
  const int base = takeBase(text);
  for (const char digit : text)
    if (digit != '_') digits += digit;
  return digitsOf<std::int64_t>(digits, base);
}

std::optional<bool> booleanOf(std::string_view text) {
  for (const std::string_view yes : {"1", "t", "T", "true", "True", "TRUE"})
    if (text == yes) return true;
  for (const std::string_view no : {"0", "f", "F", "false", "False", "FALSE"})
    if (text == no) return false;
  return std::nullopt;
}

}  // namespace clusterkit::consul::filter
