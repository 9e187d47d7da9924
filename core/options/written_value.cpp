#include "options/written_value.hpp"

#include <algorithm>
#include <iterator>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "base/text.hpp"

namespace clusterkit {
namespace {

namespace fs = std::filesystem;

// Word processors turn plain quotes into curly ones, and web pages contain no-break spaces.
constexpr std::pair<std::string_view, std::string_view> kQuotes[] = {
    {"\"", "\""}, {"'", "'"}, {"\u201C", "\u201D"}, {"\u2018", "\u2019"}};
constexpr std::string_view kOtherBlank = "\u00A0";

bool opensQuote(std::string_view text) {
  return std::any_of(std::begin(kQuotes), std::end(kQuotes),
                     [&](const auto& quote) { return text.starts_with(quote.first); });
}

// Returns the text unchanged unless quotes enclose all of it.
std::string_view unquoted(std::string_view text) {
  for (const auto& [open, close] : kQuotes) {
    if (!text.starts_with(open)) continue;
    const std::size_t end = text.find(close, open.size());
    if (end != std::string_view::npos && end + close.size() == text.size())
      return text.substr(open.size(), end - open.size());
  }
  return text;
}

std::string_view withoutComment(const ConfigValue& value) {
  std::string_view text(value.text);
  text.remove_suffix(value.comment.size());
  while (text.starts_with(kOtherBlank)) text.remove_prefix(kOtherBlank.size());
  while (text.ends_with(kOtherBlank)) text.remove_suffix(kOtherBlank.size());
  return text;
}

bool takesAnyText(const ck_option& row) {
  const bool text = row.type == CK_TYPE_STRING || row.type == CK_TYPE_LIST;
  return row.type == CK_TYPE_SECRET || (text && (row.flags & kOptionWithoutBlanks) == 0);
}

bool isThere(const fs::path& path) {
  std::error_code error;
  return fs::exists(path, error);
}

std::string quoted(const std::string& text) {
  const char quote = text.find('"') == std::string::npos ? '"' : '\'';
  return quote + oneLine(text) + quote;
}

// Returns true for " ; like this", and false for the " #2" of a name.
bool isPlainComment(std::string_view comment) {
  comment = trimmed(comment);
  return comment.size() < 2 || comment[1] == ' ' || comment[1] == '\t';
}

}  // namespace

std::string meantPath(const ConfigValue& value, const fs::path& baseFolder) {
  const std::string_view bare = withoutComment(value);
  const std::string meant(unquoted(bare));
  const bool quoteStaysOpen = meant == bare && opensQuote(bare);
  if (meant == value.text && !quoteStaysOpen) return meant;
  // A path such as "/mnt/disk #2/data" is taken whole if "/mnt/disk #2" exists.
  const std::size_t goesOn = value.text.find('/', value.text.size() - value.comment.size());
  if (goesOn != std::string::npos && isThere(baseFolder / value.text.substr(0, goesOn))) return value.text;
  if (isThere(baseFolder / value.text)) {
    if (meant == value.text || meant.empty() || !isThere(baseFolder / meant)) return value.text;
    throw std::invalid_argument("is there under this full name, and also as " + quoted(meant) +
                                "; allowed: one of them, in quotes and without a comment: " + quoted(meant) +
                                " or " + quoted(value.text));
  }
  if (quoteStaysOpen)
    throw std::invalid_argument(
        "has a quote that does not end with the value; allowed: quotes around all of it");
  if (!isPlainComment(value.comment))
    throw std::invalid_argument("may have a comment after the path; allowed: " + quoted(value.text) +
                                " for the full name, or a space after the ; or # of a comment");
  return meant;
}

std::string meantText(const ck_option& row, const ConfigValue& value, const fs::path& baseFolder) {
  if (takesAnyText(row)) return value.text;
  return row.type == CK_TYPE_PATH ? meantPath(value, baseFolder)
                                  : std::string(unquoted(withoutComment(value)));
}

bool keepsDecoration(const ck_option& row, const ConfigValue& value) {
  if (!takesAnyText(row) || row.type == CK_TYPE_SECRET) return false;
  return !value.comment.empty() || (row.type == CK_TYPE_STRING && unquoted(value.text) != value.text);
}

}  // namespace clusterkit
