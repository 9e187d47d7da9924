#include "options/written_value.hpp"

#include <algorithm>
#include <iterator>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "base/text.hpp"
#include "options/secrecy.hpp"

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

bool isQuotedUrl(const ck_option& row, const ConfigValue& value) {
  const std::string_view bare = withoutComment(value), url = unquoted(bare);
  return std::string_view(row.name) == "url" && url != bare &&
         (url.starts_with("http://") || url.starts_with("https://"));
}

bool hasBetween(std::string_view text, std::string_view open, std::string_view close) {
  return text.find(close, text.find(open)) != std::string_view::npos;
}

// Recognizes ${NAME} anywhere, and $NAME or $(NAME) as the whole value or the start of a path.
bool hasForeignVariable(std::string_view text) {
  for (std::size_t at = text.find("${"); at != text.npos; at = text.find("${", at + 1))
    if (!text.substr(at).starts_with("${env:") && text.find('}', at) != text.npos) return true;
  const std::string_view first = text.substr(0, text.find_first_of("/:"));
  return first.size() > 2 && first.front() == '$' &&
         first.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_()", 1) == first.npos;
}

// An IPv6 address has brackets too.
bool isBracketedList(std::string_view text) {
  if (!text.starts_with('[') || text.find(']') + 1 != text.size()) return false;
  return std::ranges::count(text, ':') < 2 || text.find_first_of("'\", ") != text.npos;
}

std::string writtenPath(const ConfigValue& value, const fs::path& baseFolder) {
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

}  // namespace

std::string meantPath(const ConfigValue& value, const fs::path& baseFolder) {
  if (value.directory.empty()) return writtenPath(value, baseFolder);
  const std::string path = writtenPath(value, value.directory);
  return path.empty() ? path : (fs::path(value.directory) / path).string();
}

std::string meantText(const ck_option& row, const ConfigValue& value, const fs::path& baseFolder) {
  if (takesAnyText(row) && !isQuotedUrl(row, value)) return value.text;
  return row.type == CK_TYPE_PATH ? meantPath(value, baseFolder)
                                  : std::string(unquoted(withoutComment(value)));
}

bool isEmptyValue(const ck_option& row, const ConfigValue& value) {
  if (takesAnyText(row)) return value.text.empty();
  return unquoted(withoutComment(value)).empty() && isPlainComment(value.comment);
}

bool mayBeEmpty(const ConfigSection& section, const ck_option& row) {
  if ((row.flags & CK_OPTION_REQUIRED) != 0 || row.type == CK_TYPE_SECRET) return false;
  if (row.type == CK_TYPE_INT || row.type == CK_TYPE_DURATION || row.type == CK_TYPE_SIZE) return true;
  const std::string_view name = row.name;
  const bool locatesData = row.type == CK_TYPE_PATH && (section.kind == "node" || section.kind == "store");
  return !locatesData && !concernsSecurity(name) &&
         (section.kind != "plugins" || (name != "transport" && name != "consensus" && name != "store"));
}

std::string syntaxHint(std::string_view text) {
  text = unquoted(text);
  if (hasBetween(text, "${system.env.", "}"))
    return "the variable was not expanded; set it, and write ${env:NAME} in a configuration file, or give it "
           "a default with ${system.env.NAME:-TEXT}";
  if (hasBetween(lowered(text), "${system.", "}"))
    return "this variable is not expanded; known are ${system.nodeName}, ${system.address.INTERFACE}, "
           "${system.address.SUBNET} and ${system.env.NAME}";
  if (hasForeignVariable(text))
    return "this variable is not expanded; write ${env:NAME} in a configuration file";
  if (hasBetween(text, "{{", "}}") || text == "<no value>" || text == "<nil>")
    return "a template has not filled in this value";
  return isBracketedList(text) ? "write a list without brackets and single quotes, such as: a, b" : "";
}

std::string doubtAbout(const ck_option& row, const ConfigValue& value) {
  const std::string_view bare = withoutComment(value);
  if (std::string hint = syntaxHint(bare); !hint.empty()) return hint;
  if (value.directory.empty() && hasBetween(bare, "${env:", "}"))
    return "${env:NAME} is expanded only in a configuration file";
  if (!takesAnyText(row) || isQuotedUrl(row, value)) return {};
  const bool isList = row.type == CK_TYPE_LIST || (row.flags & kOptionListSyntax) != 0;
  const bool keepsQuotes = isList ? opensQuote(bare) && !bare.starts_with('"') : unquoted(bare) != bare;
  if (!keepsQuotes && value.comment.empty()) return {};
  return "quotes and what looks like a comment are part of this text; remove them if they are not meant";
}

}  // namespace clusterkit
