#include "api/explain/time_text.hpp"

#include <chrono>
#include <sstream>

#include "base/text.hpp"

namespace clusterkit::http {

// Poco's parser would drop the nanoseconds, so the time of a change would select the change before it.
std::optional<WallTime> parseRfc3339(std::string_view text) {
  // WallTime overflows in 2262.
  if (text.find('-') != 4 || text < "1970" || text >= "2201") return std::nullopt;
  std::istringstream in(lowered(text));
  WallTime time;
  in >> std::chrono::parse(in.view().ends_with('z') ? "%Ft%Tz" : "%Ft%T%Ez", time);
  return in && in.peek() == std::istringstream::traits_type::eof() ? std::optional(time) : std::nullopt;
}

}  // namespace clusterkit::http
