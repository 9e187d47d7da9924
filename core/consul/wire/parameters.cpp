#include "consul/wire/parameters.hpp"

#include <algorithm>

#include "consul/wire/go_duration.hpp"
#include "http/common/errors.hpp"
#include "http/common/query.hpp"

namespace clusterkit::consul {
namespace {

using namespace std::chrono_literals;

constexpr Duration kWait = 5min, kLongestWait = 10min;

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
  http::refuseRequest("Invalid " + std::string(name) + ": it must be true or false, not '" + *value + "'");
}

Parameters::Consistency Parameters::consistency() const {
  if (has("stale") && has("consistent"))
    http::refuseRequest("Cannot specify ?stale with ?consistent, conflicting semantics.");
  return has("stale") ? Consistency::Local : Consistency::Linearizable;
}

LogIndex Parameters::waitBehind() const {
  return LogIndex(text("index").empty() ? 0 : number("index").value_or(0));
}

Duration Parameters::wait() const {
  const std::string value = text("wait");
  if (value.empty()) return kWait;
  const auto wait = parseGoDuration(value);
  if (!wait) http::refuseRequest("Invalid wait time: it must be a time such as 30s, not '" + value + "'");
  return *wait == Duration::zero() ? kWait : std::min(*wait, kLongestWait);
}

}  // namespace clusterkit::consul
