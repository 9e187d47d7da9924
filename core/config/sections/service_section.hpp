// The sections [service.NAME], and [checks], which limits what the checks of services may do.
#pragma once

#include <string>
#include <vector>

#include "cluster/model/service_registry.hpp"
#include "config/sections/section_schema.hpp"
#include "net/address.hpp"
#include "services/spec/check_rules.hpp"

namespace clusterkit {

struct ServiceSettings {
  // This is the name of the section, such as "orders" for [service.orders]. Clients use the one in `record`.
  std::string name;
  Address address;          // The port is 0 if the service has none.
  bool onNodeHost = false;  // The configuration gives only a port.
  ServiceRecord record;     // The node registers this instance. Only its `node` is not filled in.
  std::vector<std::string> ownHostChecks;  // See CheckRules::ownHostChecks.
};

SectionSchema serviceSection();
// Reads a service without its checks. An address without a host gets `nodeHost`, at which others reach this
// node.
ServiceSettings readService(const CheckedOptions& options, const ConfigSection& section,
                            const std::string& nodeHost);
SectionSchema checksSection();
CheckRules readChecks(const CheckedOptions& options);

}  // namespace clusterkit
