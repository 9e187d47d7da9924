// What a configuration says about checks of services. Both functions throw ConfigError, which names the key.
#pragma once

#include <optional>

#include "config/settings.hpp"

namespace clusterkit {

// Of [checks].
CheckRules readChecks(const CheckedOptions& options);
// Of [service.NAME], whose name and address `service` has already.
std::optional<CheckSpec> readCheck(const CheckedOptions& options, const ServiceSettings& service,
                                   const CheckRules& rules);

}  // namespace clusterkit
