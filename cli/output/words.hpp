// Numbers, times and states as people say them.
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
// "1 node", "2 nodes"; `several` where an s does not do.
std::string counted(std::uint64_t count, const std::string& one, const std::string& several = {});

// Of RFC 3339 in UTC, as nodes write it. Parts of a second are dropped.
std::optional<WallTime> timeOf(const std::string& text);
// In the user's time zone: "12:03:07", with the date before it on another day than that of `now`.
std::string clockTimeOf(WallTime time, WallTime now);

// A pipe gets these as they are given.
Span sizeSpan(std::uint64_t bytes);
Span timeSpan(const std::string& rfc3339);  // its age by this machine's clock
Span stateSpan(const std::string& word);    // "active" is good, "down" is bad

}  // namespace clusterkit::cli
