// Reads the request of an HTTP check from the keys `method`, `headers` and `body`. Any thread may call it.
#pragma once

#include "options/options.hpp"
#include "services/spec/service_check.hpp"

namespace clusterkit {

// `check` must already have its kind. Throws ConfigError if a value is malformed, or if the check sends no
// request. An error never cites a header or the body.
void readCheckRequest(CheckSpec& check, const CheckedOptions& options, const ConfigSection& section);

}  // namespace clusterkit
