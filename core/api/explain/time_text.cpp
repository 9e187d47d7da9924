#include "api/explain/time_text.hpp"

#include <algorithm>
#include <chrono>
#include <string>

#include "base/text.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

// In `shape`, 0 stands for any digit.
bool hasShape(std::string_view text, std::string_view shape) {
  return std::ranges::equal(text, shape, [](char is, char wanted) {
    return wanted == '0' ? is >= '0' && is <= '9' : is == wanted;
  });
}

unsigned digitsAt(std::string_view text, std::size_t at, std::size_t count = 2) {
  return static_cast<unsigned>(parseDecimal(text.substr(at, count)).value_or(0));
}

std::optional<Duration> parseOffset(std::string_view zone) {
  if (zone == "z") return Duration{};
  if (!hasShape(zone, "+00:00") && !hasShape(zone, "-00:00")) return std::nullopt;
  if (digitsAt(zone, 1) > 23 || digitsAt(zone, 4) > 59) return std::nullopt;
  const Duration offset = std::chrono::hours(digitsAt(zone, 1)) + std::chrono::minutes(digitsAt(zone, 4));
  return zone[0] == '+' ? offset : -offset;
}

}  // namespace

std::optional<WallTime> parseRfc3339(std::string_view text) {
  using namespace std::chrono;
  constexpr std::string_view kShape = "0000-00-00t00:00:00";
  const std::string lower = lowered(text);
  std::string_view rest = lower;
  if (!hasShape(rest.substr(0, kShape.size()), kShape)) return std::nullopt;
  const year_month_day date(year(static_cast<int>(digitsAt(rest, 0, 4))), month(digitsAt(rest, 5)),
                            day(digitsAt(rest, 8)));
  if (!date.ok() || date.year() < year(1970) || date.year() > year(2200)) return std::nullopt;
  if (digitsAt(rest, 11) > 23 || digitsAt(rest, 14) > 59 || digitsAt(rest, 17) > 60) return std::nullopt;
  WallTime time =
      sys_days(date) + hours(digitsAt(rest, 11)) + minutes(digitsAt(rest, 14)) + seconds(digitsAt(rest, 17));
  rest.remove_prefix(kShape.size());
  if (rest.starts_with('.')) {
    const std::size_t end = std::min(rest.size(), rest.find_first_not_of("0123456789", 1));
    if (end == 1) return std::nullopt;
    Duration unit = seconds(1);
    for (const char digit : rest.substr(1, end - 1)) time += (unit /= 10) * (digit - '0');
    rest.remove_prefix(end);
  }
  const auto offset = parseOffset(rest);
  return offset ? std::optional(time - *offset) : std::nullopt;
}

}  // namespace clusterkit::http
