// The keys that define a health check. A [service.NAME] section has them for the service's first check, and
// each [check.NAME] section for a further one. Any thread may call the functions. They may block on the file
// system, and throw ConfigError for the first key that is wrong.
#pragma once

#include <filesystem>

#include "config/sections/service_section.hpp"

namespace clusterkit {

// Returns the rows that [service.NAME] has for its own check.
OptionRows ownCheckRows();
SectionSchema checkSection();

// Appends the check that `section` defines to `service`, unless a service's section defines none. A relative
// `check_command` starts in the directory of its file, or in `base` if no file sets it.
void addCheck(ServiceSettings& service, const CheckedOptions& options, const ConfigSection& section,
              const CheckRules& rules, const std::filesystem::path& base);

}  // namespace clusterkit
