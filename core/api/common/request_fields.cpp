#include "api/common/request_fields.hpp"

#include <limits>
#include <set>

#include "base/text.hpp"
#include "base/units.hpp"
#include "http/common/errors.hpp"

namespace clusterkit::http {

std::optional<Duration> parseTime(const JsonBody& body, std::string_view name) {
  const auto text = body.text(name);
  if (!text) return std::nullopt;
  if (const auto time = parseDuration(*text)) return time;
  refuseRequest(std::string(name) + " must be a time such as 15s, it is " + inQuotes(*text));
}

std::optional<std::uint32_t> parseCount(const JsonBody& body, std::string_view name) {
  const auto number = body.number(name);
  if (!number) return std::nullopt;
  if (*number > std::numeric_limits<std::uint32_t>::max())
    refuseRequest(std::string(name) + " is too large: " + std::to_string(*number));
  return static_cast<std::uint32_t>(*number);
}

Duration waitIn(const Query& query, Duration otherwise) {
  const auto text = query.text("wait");
  if (!text) return otherwise;
  const auto wait = parseDuration(*text);
  if (!wait || *wait > std::chrono::minutes(5))
    refuseRequest("query parameter 'wait' must be a time from 0s to 5m, such as 30s");
  return *wait;
}

std::vector<std::string> withoutRepeats(std::vector<std::string> values) {
  std::set<std::string> seen;
  std::erase_if(values, [&seen](const std::string& value) { return !seen.insert(value).second; });
  return values;
}

}  // namespace clusterkit::http
