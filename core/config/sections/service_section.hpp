// [service.NAME], and [checks]: what their checks may do.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "config/sections/section_schema.hpp"
#include "net/address.hpp"
#include "services/spec/check_rules.hpp"

namespace clusterkit {

struct ServiceSettings {
  std::string name;  // "orders" of [service.orders]
  Address address;
  std::vector<std::string> tags;
  std::optional<CheckSpec> check;
};

SectionSchema serviceSection();
ServiceSettings readService(const CheckedOptions& options, const ConfigSection& section,
                            const CheckRules& rules);
SectionSchema checksSection();
CheckRules readChecks(const CheckedOptions& options);

}  // namespace clusterkit
