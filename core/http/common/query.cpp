#include "http/common/query.hpp"

#include <Poco/Exception.h>
#include <Poco/URI.h>

#include <algorithm>
#include <charconv>
#include <limits>

#include "base/units.hpp"
#include "base/utf8.hpp"
#include "http/common/errors.hpp"

namespace clusterkit::http {
namespace {

// Nearly all names and values are plain ASCII, which needs neither decoding nor a text for errors.
bool needsDecoding(std::string_view text) {
  return std::ranges::any_of(text, [](unsigned char c) { return c == '%' || c == '+' || c >= 0x80; });
}

std::string quotedName(std::string_view name) { return "'" + std::string(name) + "'"; }

using Names = std::initializer_list<std::string_view>;

[[noreturn]] void refuseUnknown(std::string_view name, Names known, Names repeatable) {
  std::string allowed;
  for (const Names list : {known, repeatable})
    for (const std::string_view one : list) allowed += (allowed.empty() ? "" : ", ") + std::string(one);
  refuseRequest("unknown query parameter " + quotedName(name) +
                (allowed.empty() ? "; none is allowed here" : "; allowed: " + allowed));
}

// The first parameter, which leaves `encoded`: its name, decoded, and its value as it came. No value: there is no '='.
std::pair<std::string, std::optional<std::string_view>> takeParameter(std::string_view& encoded) {
  const std::size_t end = std::min(encoded.find('&'), encoded.size());
  const std::string_view part = encoded.substr(0, end);
  encoded.remove_prefix(std::min(end + 1, encoded.size()));
  const std::size_t equals = part.find('=');
  std::optional<std::string_view> value;
  if (equals != std::string_view::npos) value = part.substr(equals + 1);
  return {percentDecode(part.substr(0, equals), PlusSign::Space, "a query parameter's name"), value};
}

std::string decodedValue(std::string_view value, std::string_view name) {
  if (!needsDecoding(value)) return std::string(value);
  return percentDecode(value, PlusSign::Space, "query parameter " + quotedName(name));
}

}  // namespace

std::string percentDecode(std::string_view text, PlusSign plus, std::string_view what) {
  if (!needsDecoding(text)) return std::string(text);
  std::string encoded(text), out;
  // Poco would replace a plus sign only after a question mark.
  if (plus == PlusSign::Space) std::ranges::replace(encoded, '+', ' ');
  try {
    Poco::URI::decode(encoded, out);
  } catch (const Poco::SyntaxException&) {
    refuseRequest(std::string(what) + " has a % that is not followed by two hex digits");
  }
  if (!isUtf8(out)) refuseRequest(std::string(what) + " is not valid UTF-8");
  return out;
}

std::string percentEncode(std::string_view text) {
  static const std::string kReserved = ":/?#[]@!$&'()*+,;=";
  std::string out;
  Poco::URI::encode(std::string(text), kReserved, out);
  return out;
}

std::optional<std::uint64_t> parseDecimal(std::string_view text) {
  const auto isDigit = [](char c) { return c >= '0' && c <= '9'; };
  std::uint64_t number = 0;
  if (text.empty() || !std::all_of(text.begin(), text.end(), isDigit)) return std::nullopt;
  const auto result = std::from_chars(text.data(), text.data() + text.size(), number);
  return result.ec == std::errc{} ? std::optional(number) : std::nullopt;
}

std::optional<std::string> parameterIn(std::string_view encoded, std::string_view wanted) {
  while (!encoded.empty()) {
    const auto [name, value] = takeParameter(encoded);
    if (name == wanted) return decodedValue(value.value_or(""), name);
  }
  return std::nullopt;
}

std::vector<std::pair<std::string, std::string>> parametersIn(std::string_view encoded) {
  std::vector<std::pair<std::string, std::string>> all;
  while (!encoded.empty()) {
    auto [name, value] = takeParameter(encoded);
    std::string decoded = decodedValue(value.value_or(""), name);
    all.emplace_back(std::move(name), std::move(decoded));
  }
  return all;
}

Query::Query(std::string_view encoded, std::initializer_list<std::string_view> known,
             std::initializer_list<std::string_view> repeatable) {
  const auto in = [](std::initializer_list<std::string_view> list, std::string_view name) {
    return std::find(list.begin(), list.end(), name) != list.end();
  };
  while (!encoded.empty()) {
    auto [name, value] = takeParameter(encoded);
    if (!in(known, name) && !in(repeatable, name)) refuseUnknown(name, known, repeatable);
    if (!in(repeatable, name) && (lacksValue(name) || has(name)))
      refuseRequest("query parameter " + quotedName(name) + " is given twice");
    if (!value) withoutValue_.push_back(name);
    std::string decoded = decodedValue(value.value_or(""), name);
    parameters_.emplace_back(std::move(name), std::move(decoded));
  }
}

bool Query::lacksValue(std::string_view name) const {
  return std::find(withoutValue_.begin(), withoutValue_.end(), name) != withoutValue_.end();
}

const std::string* Query::find(std::string_view name) const {
  if (lacksValue(name)) refuseRequest("query parameter " + quotedName(name) + " has no value");
  for (const auto& [key, value] : parameters_) {
    if (key == name) return &value;
  }
  return nullptr;
}

std::optional<std::string> Query::text(std::string_view name) const {
  const std::string* value = find(name);
  return value != nullptr ? std::optional(*value) : std::nullopt;
}

std::vector<std::string> Query::all(std::string_view name) const {
  if (!has(name)) return {};
  std::vector<std::string> values;
  for (const auto& [key, value] : parameters_) {
    if (key == name) values.push_back(value);
  }
  return values;
}

std::uint64_t Query::number(std::string_view name, std::uint64_t fallback, std::uint64_t least,
                            std::uint64_t most) const {
  const std::string* value = find(name);
  if (value == nullptr) return fallback;
  const auto parsed = parseDecimal(*value);
  if (!parsed || *parsed < least || *parsed > most) {
    refuseRequest("query parameter " + quotedName(name) + " must be a number from " + std::to_string(least) +
                  " to " + std::to_string(most));
  }
  return *parsed;
}

std::optional<std::uint64_t> Query::number(std::string_view name) const {
  if (!has(name)) return std::nullopt;
  return number(name, 0, 0, std::numeric_limits<std::uint64_t>::max());
}

bool Query::flag(std::string_view name) const {
  if (lacksValue(name)) return true;
  const auto value = parseBoolean(text(name).value_or("false"));
  if (!value) refuseRequest("query parameter " + quotedName(name) + " must be one of: false, true");
  return *value;
}

std::size_t Query::choice(std::string_view name, std::initializer_list<std::string_view> allowed) const {
  const std::string* value = find(name);
  if (value == nullptr) return 0;
  const auto found = std::find(allowed.begin(), allowed.end(), *value);
  if (found != allowed.end()) return static_cast<std::size_t>(found - allowed.begin());
  std::string list;
  for (const std::string_view one : allowed) list += (list.empty() ? "" : ", ") + std::string(one);
  refuseRequest("query parameter " + quotedName(name) + " must be one of: " + list);
}

}  // namespace clusterkit::http
