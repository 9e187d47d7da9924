// One event as a line. The event has its fields in the order of the text.
#pragma once

#include <clusterkit/types.hpp>
#include <string>

#include "base/json_body.hpp"
#include "cli/output/span.hpp"

namespace clusterkit::cli {

// For a pipe: number, time, type, then its fields as name=value.
std::string eventFields(const JsonBody& event);
// For a terminal: number, local time, type, and what has happened.
Spans eventForPeople(const JsonBody& event, WallTime now);

}  // namespace clusterkit::cli
