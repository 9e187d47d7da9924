#include "options/written_value.hpp"

#include <algorithm>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "base/blanks.hpp"
#include "base/text.hpp"
#include "options/lookalikes.hpp"
#include "options/secrecy.hpp"

namespace clusterkit {
namespace {

namespace fs = std::filesystem;

// Word processors turn plain quotes into curly ones.
constexpr std::string_view kLowQuote = "\u201E";
constexpr std::pair<std::string_view, std::string_view> kQuotes[] = {
    {"\"", "\""}, {"'", "'"}, {"\u201C", "\u201D"}, {"\u2018", "\u2019"}, {kLowQuote, "\u201C"}};

std::string_view withoutComment(const ConfigValue& value) {
  return withoutOuterBlanks(std::string_view(value.text).substr(0, value.text.size() - value.comment.size()));
}

// Returns the path under which versions up to 0.8 have created a directory. They removed only a comment after
// an ASCII space, U+00A0 at the ends, and the other quotes.
std::string formerPath(const ConfigValue& value) {
  constexpr std::string_view kNoBreakSpace = "\u00A0";
  std::string_view text = value.text;
  for (const char* mark : {" ;", " #", "\t;", "\t#"})
    if (const std::size_t at = text.find(mark, value.text.size() - value.comment.size()); at != text.npos)
      text = trimmed(text.substr(0, at));
  while (text.starts_with(kNoBreakSpace)) text.remove_prefix(kNoBreakSpace.size());
  while (text.ends_with(kNoBreakSpace)) text.remove_suffix(kNoBreakSpace.size());
  return std::string(text.starts_with(kLowQuote) ? text : unquoted(text));
}

// Turns "10 s" into "10s", and "1m 30s" into "1m30s". The space in "1 000" stays, so that it is refused.
std::string withUnitsJoined(std::string_view text) {
  const auto isDigit = [](char c) { return c >= '0' && c <= '9'; };
  std::string joined;
  for (const std::string& word : splitTrimmed(withPlainSpaces(text), ' ')) {
    if (word.empty()) continue;
    const bool separates =
        !joined.empty() && isDigit(joined.back()) == (isDigit(word.front()) || word.front() == '.');
    joined += (separates ? " " : "") + word;
  }
  return joined;
}

bool hasListSyntax(const ck_option& row) {
  return row.type == CK_TYPE_LIST || (row.flags & kOptionListSyntax) != 0;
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
  const std::string plain = withPlainSpaces(withoutOuterBlanks(comment));
  return plain.size() < 2 || plain[1] == ' ' || plain[1] == '\t';
}

bool isUrl(const ck_option& row, const ConfigValue& value) {
  const std::string url = lowered(unquoted(withoutComment(value)));
  return std::string_view(row.name) == "url" && (url.starts_with("http://") || url.starts_with("https://"));
}

bool isQuotedUrl(const ck_option& row, const ConfigValue& value) {
  return isUrl(row, value) && unquoted(withoutComment(value)) != withoutComment(value);
}

// Single quotes do not enclose the items of a list.
bool hasSingleQuotedItem(std::string_view list) {
  return std::ranges::any_of(splitWithoutBlanks(list, ','), [](std::string_view item) {
    return item.starts_with('\'') || item.starts_with("\u2018");
  });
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
  for (const std::string& full : {value.text, formerPath(value)}) {
    if (full.empty() || (full == meant && !quoteStaysOpen) || !isThere(baseFolder / full)) continue;
    if (meant == full || meant.empty() || !isThere(baseFolder / meant)) return full;
    const std::string unseen = firstLookalike(full);
    throw std::invalid_argument("is there under this full name" + (unseen.empty() ? "" : " with " + unseen) +
                                ", and also as " + quoted(meant) +
                                "; allowed: one of them, in quotes and without a comment: " + quoted(meant) +
                                " or " + quoted(full));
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

bool opensQuote(std::string_view text) {
  return std::ranges::any_of(kQuotes, [&](const auto& quote) { return text.starts_with(quote.first); });
}

std::string_view unquoted(std::string_view text) {
  for (const auto& [open, close] : kQuotes) {
    if (!text.starts_with(open)) continue;
    const std::size_t end = text.find(close, open.size());
    if (end != std::string_view::npos && end + close.size() == text.size())
      return text.substr(open.size(), end - open.size());
  }
  return text;
}

std::string meantPath(const ConfigValue& value, const fs::path& baseFolder) {
  if (value.directory.empty()) return writtenPath(value, baseFolder);
  const std::string path = writtenPath(value, value.directory);
  return path.empty() ? path : (fs::path(value.directory) / path).string();
}

std::string meantText(const ck_option& row, const ConfigValue& value, const fs::path& baseFolder) {
  if (takesAnyText(row) && !isQuotedUrl(row, value)) return value.text;
  if (row.type == CK_TYPE_PATH) return meantPath(value, baseFolder);
  const std::string_view text = unquoted(withoutComment(value));
  return row.type == CK_TYPE_DURATION || row.type == CK_TYPE_SIZE ? withUnitsJoined(text) : std::string(text);
}

std::string meantTextIn(std::string_view kind, const ck_option& row, const ConfigValue& value,
                        const fs::path& baseFolder) {
  std::string text = meantText(row, value, baseFolder);
  if (hasListSyntax(row) && !isPluginText(kind, row) && hasWideComma(text))
    throw std::invalid_argument(
        "has a full-width comma; allowed: ',' between items, and double quotes around an item with a comma");
  if (!takesAnyText(row) || hasListSyntax(row)) return text;
  const std::string_view seen = withoutOuterBlanks(text);
  if (row.type == CK_TYPE_SECRET && isUrl(row, value)) return std::string(seen);
  if (row.type != CK_TYPE_SECRET)
    return kind == "cluster" || isPluginText(kind, row) ? text : std::string(seen);
  if (seen == trimmed(text)) return text;
  // Only the blanks are searched, so that the error tells nothing about the secret.
  text.erase(text.find(seen), seen.size());
  throw std::invalid_argument("begins or ends with " + firstLookalike(text) +
                              "; allowed: the value without it, or the exact bytes in " + row.name + "_file");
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
  const bool keepsQuotes = hasListSyntax(row) ? hasSingleQuotedItem(bare) : unquoted(bare) != bare;
  if (!keepsQuotes && value.comment.empty()) return {};
  return "quotes and what looks like a comment are part of this text; remove them if they are not meant";
}

}  // namespace clusterkit
