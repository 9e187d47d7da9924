#include "base/go_duration.hpp"

#include <array>
#include <cmath>

namespace clusterkit {
namespace {

struct GoUnit {
  std::string_view name;
  double nanoseconds;
};
// Longer names come first, so that "ms" is not read as "m".
constexpr std::array<GoUnit, 8> kUnits = {
    {{"ns", 1}, {"us", 1e3}, {"µs", 1e3}, {"μs", 1e3}, {"ms", 1e6}, {"s", 1e9}, {"m", 60e9}, {"h", 3600e9}}};

bool isGoDigit(char c) { return c >= '0' && c <= '9'; }

// Parses the number at the beginning of `text`, and removes it from `text`.
std::optional<double> takeNumber(std::string_view& text) {
  double number = 0, place = 1;
  bool digits = false, fraction = false;
  for (; !text.empty() && (isGoDigit(text.front()) || (text.front() == '.' && !fraction));
       text.remove_prefix(1)) {
    if (text.front() == '.') {
      fraction = true;
      continue;
    }
    digits = true;
    const int digit = text.front() - '0';
    if (fraction)
      number += digit * (place /= 10);
    else
      number = number * 10 + digit;
  }
  return digits ? std::optional(number) : std::nullopt;
}

std::optional<double> takeUnit(std::string_view& text) {
  for (const GoUnit& unit : kUnits) {
    if (!text.starts_with(unit.name)) continue;
    text.remove_prefix(unit.name.size());
    return unit.nanoseconds;
  }
  return std::nullopt;
}

}  // namespace

std::optional<Duration> parseGoDuration(std::string_view text) {
  if (text == "0") return Duration::zero();
  if (text.empty()) return std::nullopt;
  double sum = 0;
  while (!text.empty()) {
    const auto number = takeNumber(text);
    const auto unit = number ? takeUnit(text) : std::nullopt;
    if (!unit) return std::nullopt;
    sum += *number * *unit;
  }
  // The sum of a few parts is exact enough: a double has 53 bits, which are 104 days in nanoseconds.
  constexpr double kMaxNanoseconds = 9.2e18;
  if (sum > kMaxNanoseconds) return std::nullopt;
  return Duration(static_cast<Duration::rep>(std::floor(sum + 1e-3)));
}

}  // namespace clusterkit
