#include "options/option_value.hpp"

#include <algorithm>
#include <optional>
#include <stdexcept>
#include <utility>

#include "base/blanks.hpp"
#include "base/text.hpp"
#include "base/units.hpp"

namespace clusterkit {
namespace {

[[noreturn]] void refuse(const std::string& what, const ck_option& row) {
  throw std::invalid_argument(what + "; allowed: " + allowedText(row));
}

bool hasRange(const ck_option& row) { return row.min != 0 || row.max != 0; }

std::string numberText(const ck_option& row, std::int64_t number) {
  if (row.type == CK_TYPE_DURATION) return formatDuration(Duration(number));
  if (row.type == CK_TYPE_SIZE) return formatSize(number);
  return std::to_string(number);
}

std::string rangeText(const ck_option& row) {
  if (!hasRange(row)) return "";
  if (row.max == INT64_MAX) return numberText(row, row.min) + " or more";
  return numberText(row, row.min) + " to " + numberText(row, row.max);
}

std::string inRange(const ck_option& row) { return hasRange(row) ? ", " + rangeText(row) : ""; }

std::optional<std::int64_t> parseNumber(const ck_option& row, const std::string& text) {
  switch (row.type) {
    case CK_TYPE_INT: return parseInteger(text);
    case CK_TYPE_SIZE: return parseSize(text);
    case CK_TYPE_BOOL:
      if (const auto flag = parseBoolean(text)) return *flag ? 1 : 0;
      return std::nullopt;
    default:
      if (const auto duration = parseDuration(text)) return duration->count();
      return std::nullopt;
  }
}

void readNumber(const ck_option& row, OptionValue& value) {
  if (const auto whole = parseScientific(value.text)) value.text = std::to_string(*whole);
  const auto number = parseNumber(row, value.text);
  if (!number) {
    const char* name = row.type == CK_TYPE_INT    ? "is not a number"
                       : row.type == CK_TYPE_SIZE ? "is not a size"
                       : row.type == CK_TYPE_BOOL ? "is neither true nor false"
                                                  : "is not a duration";
    refuse(name, row);
  }
  if (hasRange(row) && (*number < row.min || *number > row.max)) refuse("is out of range", row);
  value.number = *number;
}

void readChoice(const ck_option& row, OptionValue& value) {
  const auto choices = choicesOf(row);
  if (std::find(choices.begin(), choices.end(), value.text) != choices.end()) return;
  for (const std::string& choice : choices) {
    if (!equalsIgnoreCase(choice, value.text)) continue;
    value.text = choice;
    return;
  }
  const auto nearest = nearestName(value.text, choices);
  refuse(nearest.empty() ? "is unknown" : "is unknown, did you mean " + inQuotes(nearest) + "?", row);
}

// The item in quotes at the start of `rest`, which then starts after it.
std::string takeQuoted(std::string_view& rest) {
  std::string item;
  rest.remove_prefix(1);
  while (!rest.empty() && rest.front() != '"') {
    if (rest.front() == '\\' && rest.size() > 1 && (rest[1] == '"' || rest[1] == '\\')) rest.remove_prefix(1);
    item += rest.front();
    rest.remove_prefix(1);
  }
  if (rest.empty()) throw std::invalid_argument("has a list item without its closing quote");
  rest.remove_prefix(1);
  return item;
}

// Works like takeQuoted() for the curly quotes of a word processor. They count only around a whole item.
std::optional<std::string> takeCurlyQuoted(std::string_view& rest) {
  constexpr std::pair<std::string_view, std::string_view> kCurly[] = {{"\u201C", "\u201D"},
                                                                      {"\u201E", "\u201C"}};
  for (const auto& [open, close] : kCurly) {
    const std::size_t end = rest.starts_with(open) ? rest.find(close) : rest.npos;
    if (end == rest.npos) continue;
    const std::string_view after = withoutLeadingBlanks(rest.substr(end + close.size()));
    if (!after.empty() && after.front() != ',') continue;
    return std::string(std::exchange(rest, after).substr(open.size(), end - open.size()));
  }
  return std::nullopt;
}

}  // namespace

std::vector<std::string> choicesOf(const ck_option& row) {
  return splitTrimmed(row.choices != nullptr ? row.choices : "", '|');
}

std::vector<std::string> parseList(const std::string& text) {
  std::vector<std::string> items;
  std::string_view rest = withoutOuterBlanks(text);
  if (rest.empty()) return items;
  for (;;) {
    rest = withoutLeadingBlanks(rest);
    if (auto item = takeCurlyQuoted(rest)) {
      items.push_back(*std::move(item));
    } else if (!rest.empty() && rest.front() == '"') {
      items.push_back(takeQuoted(rest));
      rest = withoutLeadingBlanks(rest);
      if (!rest.empty() && rest.front() != ',')
        throw std::invalid_argument("has text between a closing quote and the next comma");
    } else {
      const auto plain = withoutOuterBlanks(rest.substr(0, rest.find(',')));
      if (plain.empty()) throw std::invalid_argument("has an empty list item; write \"\" if it is meant");
      items.emplace_back(plain);
      rest.remove_prefix(std::min(rest.find(','), rest.size()));
    }
    if (rest.empty() || rest == ",") return items;
    rest.remove_prefix(1);
  }
}

std::string allowedText(const ck_option& row) {
  switch (row.type) {
    case CK_TYPE_INT: return "a whole number" + inRange(row);
    case CK_TYPE_BOOL: return "true or false";
    case CK_TYPE_DURATION: return "a duration with unit (ns, us, ms, s, m, h, d)" + inRange(row);
    case CK_TYPE_SIZE: return "a size with unit (B, KiB, MiB, GiB, kB, MB, GB)" + inRange(row);
    case CK_TYPE_ENUM: return "one of " + joined(choicesOf(row));
    case CK_TYPE_PATH: return "a path, relative to the directory of the config file";
    case CK_TYPE_SECRET: return std::string("a secret, also from a file by ") + row.name + "_file";
    case CK_TYPE_LIST: return "a comma-separated list";
    default: return "text";
  }
}

std::string allowedHint(const ck_option& row) {
  switch (row.type) {
    case CK_TYPE_ENUM: return joined(choicesOf(row));
    case CK_TYPE_LIST: return "comma-separated";
    case CK_TYPE_SECRET: return std::string("secret; or ") + row.name + "_file";
    default: return rangeText(row);
  }
}

OptionValue parseOption(const ck_option& row, const std::string& text,
                        const std::filesystem::path& baseFolder) {
  OptionValue value;
  value.text = text;
  switch (row.type) {
    case CK_TYPE_INT:
    case CK_TYPE_BOOL:
    case CK_TYPE_DURATION:
    case CK_TYPE_SIZE: readNumber(row, value); break;
    case CK_TYPE_ENUM: readChoice(row, value); break;
    case CK_TYPE_LIST: value.items = parseList(text); break;
    case CK_TYPE_PATH:
      if (text.empty()) refuse("is empty", row);
      value.text = (baseFolder / text).lexically_normal().string();
      break;
    case CK_TYPE_SECRET:
      if (text.empty()) refuse("is empty", row);
      break;
    default: break;
  }
  return value;
}

}  // namespace clusterkit
