// The sections [service.NAME], and [checks], which limits what the checks of services may do.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "config/sections/section_schema.hpp"
#include "net/address.hpp"
#include "services/spec/check_rules.hpp"

namespace clusterkit {

struct ServiceSettings {
  // For [service.orders], the name is "orders".
  std::string name;
  Address address;
  std::vector<std::string> tags;
  std::optional<CheckSpec> check;
  bool onNodeHost = false;  // The configuration gives only a port.
};

SectionSchema serviceSection();
// An address without a host gets `nodeHost`, at which others reach this node. A relative `check_command`
// starts in the directory of its file, or in `base` if no file sets it.
ServiceSettings readService(const CheckedOptions& options, const ConfigSection& section,
                            const CheckRules& rules, const std::string& nodeHost,
                            const std::filesystem::path& base);
SectionSchema checksSection();
CheckRules readChecks(const CheckedOptions& options);

}  // namespace clusterkit
