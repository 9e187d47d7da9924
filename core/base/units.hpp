// Durations and sizes as people write them in a config file: "500ms", "2s", "1MiB".
// [any] pure functions; std::nullopt means that the text is not one of them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "clusterkit/types.hpp"

namespace clusterkit {

// Parses one or more numbers, each with a unit of ns, us, µs, ms, s, m, h, d, such as "1m30s". A fraction is
// allowed ("1.5s") where it is a whole number of nanoseconds. Only "0" needs no unit. Negative and
// overflowing values are refused.
std::optional<Duration> parseDuration(std::string_view text);
// Parses as Go does, for Consul's clients: it takes ".5s", drops fractions of a nanosecond, and refuses d.
std::optional<Duration> parseGoDuration(std::string_view text);

// Parses a number of bytes, or a number with one unit of B, KiB, MiB, GiB, TiB (1024) or kB, MB, GB, TB
// (1000). Kubernetes' Ki, Mi, Gi and Ti are accepted too. The result is at most 2^63-1.
std::optional<std::int64_t> parseSize(std::string_view text);

// Parses a whole number as Helm prints a large one, such as "1.34217728e+08".
std::optional<std::int64_t> parseScientific(std::string_view text);

// A decimal number with an optional sign, nothing before or behind it.
std::optional<std::int64_t> parseInteger(std::string_view text);

// true, yes, on, 1 or false, no, off, 0; in any case.
std::optional<bool> parseBoolean(std::string_view text);

// The shortest text with a whole number that parses back to the same value: 500ms, 2s, 5m, 1MiB.
std::string formatDuration(Duration value);
std::string formatSize(std::int64_t bytes);

}  // namespace clusterkit
