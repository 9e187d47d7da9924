// Formats numbers, times and states for people.
#pragma once

#include <clusterkit/types.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "cli/output/span.hpp"

namespace clusterkit::cli {

std::string sizeInWords(std::uint64_t bytes);         // "12 B", "1.5 KiB", "48 MiB"
std::string durationInWords(Duration time);           // "250 ms", "12 s", "3 min 5 s", "2 days 4 h"
std::string ageInWords(WallTime time, WallTime now);  // "just now", "3 min ago", "in 29 days"
// Returns "1 node" or "2 nodes". `several` gives a plural that is not formed with "s".
std::string counted(std::uint64_t count, const std::string& one, const std::string& several = {});

// Parses an RFC 3339 time in UTC, as nodes write it, and drops fractions of a second. Returns nothing for
// other text.
std::optional<WallTime> timeOf(const std::string& text);
// Formats the time in the user's time zone, as "12:03:07". The date precedes it unless it is the day of
// `now`.
std::string clockTimeOf(WallTime time, WallTime now);

// These three format a value for a terminal. A pipe gets the value as it is given.
Span sizeSpan(std::uint64_t bytes);
Span timeSpan(const std::string& rfc3339);  // Shows the age, by this machine's clock.
Span stateSpan(const std::string& word);    // Colors a state: "active" is good, "down" is bad.

}  // namespace clusterkit::cli
