// How an external check is run, as the catalog tells it to the monitor that runs it. Pure.
#pragma once

#include <string>

#include "base/json_text.hpp"
#include "services/spec/service_check.hpp"

namespace clusterkit::consul {

// The field Definition.
void writeDefinition(JsonText& json, const CheckSpec& spec);

// As Go writes a time: "1h0m0s", "1.5s", "250ms".
std::string formatGoDuration(Duration time);

}  // namespace clusterkit::consul
