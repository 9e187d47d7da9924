// Combines the [service.NAME] and [check.NAME] sections into the instances that a node registers, and checks
// the rules that span several sections. Any thread may call it. It may block on the file system.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "config/sections/service_section.hpp"

namespace clusterkit {

// A CheckedSection is a section with its typed values, which include the content of its secret files.
struct CheckedSection {
  ConfigSection section;
  CheckedOptions options;
};

// Returns the instances in the order of their sections. Throws ConfigError for the first thing that is wrong,
// such as two sections with the same ID. See readService() for `nodeHost`, and addCheck() for `base`.
std::vector<ServiceSettings> readServices(const std::vector<CheckedSection>& sections,
                                          const CheckRules& rules, const std::string& nodeHost,
                                          const std::filesystem::path& base);

}  // namespace clusterkit
