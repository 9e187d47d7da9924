#include "consul/wire/parameters.hpp"

#include <algorithm>

#include "base/units.hpp"
#include "http/common/errors.hpp"
#include "http/common/query.hpp"

namespace clusterkit::consul {
namespace {

using namespace std::chrono_literals;

constexpr Duration kWait = 5min, kMaxWait = 10min;

}  // namespace

Parameters::Parameters(std::string_view encoded) : list_(http::parametersIn(encoded)) {}

const std::string* Parameters::find(std::string_view name) const {
  const auto found =
      std::find_if(list_.begin(), list_.end(), [name](const auto& one) { return one.first == name; });
  return found == list_.end() ? nullptr : &found->second;
}

std::string Parameters::text(std::string_view name) const {
  const std::string* value = find(name);
  return value == nullptr ? std::string() : *value;
}

std::vector<std::string> Parameters::all(std::string_view name) const {
  std::vector<std::string> values;
  for (const auto& [key, value] : list_)
    if (key == name) values.push_back(value);
  return values;
}

std::optional<std::uint64_t> Parameters::number(std::string_view name) const {
  const std::string* value = find(name);
  if (value == nullptr) return std::nullopt;
  const auto number = http::parseDecimal(*value);
  if (!number)
    http::refuseRequest("Invalid " + std::string(name) + ": it must be a number, not '" + *value + "'");
  return number;
}

bool Parameters::flag(std::string_view name) const {
  const std::string* value = find(name);
  if (value == nullptr) return false;
  for (const char* yes : {"", "1", "t", "T", "true", "True", "TRUE"})
    if (*value == yes) return true;
  for (const char* no : {"0", "f", "F", "false", "False", "FALSE"})
    if (*value == no) return false;
  http::refuseRequest("Invalid value for " + std::string(name) + ": \"" + *value + "\" is not true or false");
}

Parameters::Consistency Parameters::consistency(std::optional<Duration> age) const {
  for (const char* other : {"stale", "cached"})
    if (has(other) && has("consistent"))
      http::refuseRequest("Cannot specify ?" + std::string(other) +
                          " with ?consistent, conflicting semantics.");
  const std::string value = text("max_stale");
  const auto oldest = value.empty() ? Duration::zero() : parseGoDuration(value);
  if (!oldest) http::refuseRequest("Invalid max_stale value \"" + value + "\": it must be a time such as 5s");
  const bool local =
      *oldest == Duration::zero() ? has("stale") : !has("consistent") && age && *age <= *oldest;
  return local ? Consistency::Local : Consistency::Linearizable;
}

LogIndex Parameters::waitBehind() const {
  return LogIndex(text("index").empty() ? 0 : number("index").value_or(0));
}

Duration Parameters::wait() const {
  const std::string value = text("wait");
  if (value.empty()) return kWait;
  const auto wait = parseGoDuration(value);
  if (!wait) http::refuseRequest("Invalid wait time: it must be a time such as 30s, not '" + value + "'");
  return *wait == Duration::zero() ? kWait : std::min(*wait, kMaxWait);
}

}  // namespace clusterkit::consul
