#include "config/sections/check_request.hpp"

#include <algorithm>
#include <stdexcept>

#include "base/blanks.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "services/spec/check_limits.hpp"

namespace clusterkit {
namespace {

// Throws std::invalid_argument for a malformed list.
std::vector<std::string> headerItems(const std::string& text, bool isFile) {
  std::vector<std::string> items;
  for (const std::string& line : splitTrimmed(withPlainSpaces(text), '\n')) {
    if (line.empty()) continue;
    for (const std::string& item : isFile ? std::vector{line} : parseList(line)) items.push_back(item);
  }
  return items;
}

// Throws std::invalid_argument. It names a header by its position, because a piece of a value that was split
// at a comma looks like a name.
void addHeader(CheckSpec& check, std::string_view item) {
  const auto refuse = [&check](const char* what) {
    return std::invalid_argument("header " + std::to_string(check.headers.size() + 1) + " " + what);
  };
  const std::size_t colon = item.find(':');
  // The second URL of a value that was split at a comma has a colon too.
  if (colon == item.npos || item.substr(colon).starts_with("://")) throw refuse("has no name and colon");
  const std::string name(trimmed(item.substr(0, colon))), value(trimmed(item.substr(colon + 1)));
  if (!isCheckWord(name)) throw refuse("has a name with other characters than letters, digits, '-' and '_'");
  if (!isServiceText(value) || !isUtf8(value))
    throw refuse("has a value that is not one line of up to 1024 bytes in UTF-8");
  if (std::ranges::any_of(check.headers,
                          [&](const auto& other) { return equalsIgnoreCase(other.first, name); }))
    throw refuse("repeats the name of an earlier one");
  if (check.headers.size() == kMaxCheckParts) throw refuse("exceeds the limit of 64 headers");
  check.headers.emplace(name, value);
}

}  // namespace

void readCheckRequest(CheckSpec& check, const CheckedOptions& options, const ConfigSection& section) {
  const bool hasMethod = !equalsIgnoreCase(options.text("method"), "GET");
  const char* given = options.has("headers") ? "headers" : options.has("body") ? "body" : "method";
  if (check.kind != CheckKind::Http && (hasMethod || options.has("headers") || options.has("body")))
    throw options.fault(given, "needs a URL in 'check'");
  if (hasMethod) check.method = options.text("method");
  if (hasMethod && !isCheckWord(check.method))
    throw options.fault("method", "is not a method; allowed: one word, such as GET, HEAD or POST");
  check.body = options.text("body");
  if (check.body.size() > kMaxCheckBodyBytes || !isUtf8(check.body))
    throw options.fault("body", "is too long or not text; allowed: up to 16KiB in UTF-8");
  const bool isFile = section.values.contains("headers_file");
  try {
    for (const std::string& item : headerItems(options.text("headers"), isFile)) addHeader(check, item);
  } catch (const std::invalid_argument& error) {
    throw options.fault("headers", error.what() + std::string("; allowed: ") +
                                       (isFile ? "one Name: value per line of headers_file"
                                               : "Name: value, \"Other: a value, with a comma\""));
  }
}

}  // namespace clusterkit
