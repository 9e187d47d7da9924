// Formats an event as one line. The event must have been parsed with its fields in their original order.
#pragma once

#include <clusterkit/types.hpp>
#include <string>

#include "base/json_body.hpp"
#include "cli/output/span.hpp"

namespace clusterkit::cli {

// Returns the line for a pipe: number, time, type, and then the other fields as name=value.
std::string eventFields(const JsonBody& event);
// Returns the line for a terminal: number, local time, type, and what has happened.
Spans eventForPeople(const JsonBody& event, WallTime now);

}  // namespace clusterkit::cli
