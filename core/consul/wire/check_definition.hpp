// Writes the definition of an external check for the monitor that runs it. The functions are pure.
#pragma once

#include <string>

#include "base/json_text.hpp"
#include "services/spec/service_check.hpp"

namespace clusterkit::consul {

// Writes the field Definition.
void writeDefinition(JsonText& json, const CheckSpec& spec);

// Formats a duration as Go does: "1h0m0s", "1.5s", "250ms".
std::string formatGoDuration(Duration time);

}  // namespace clusterkit::consul
