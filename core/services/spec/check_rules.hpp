// What a node's configuration allows the checks of its services to do. Everything is pure.
#pragma once

#include <string>
#include <vector>

#include "services/spec/service_check.hpp"

namespace clusterkit {

struct CheckRules {
  bool scripts = false;                   // Script checks from the node's configuration may run.
  bool registeredScripts = false;         // With `scripts`, those registered at run time may run too.
  std::vector<std::string> targets = {};  // Checks may connect to these (see TargetRules).
  // This PEM file has the CAs for servers with TLS. Empty means the system's CAs.
  std::string authorities = {};
  // These are the IDs of the configured checks that connect to this node's advertised host, because the
  // address of their service is only a port.
  std::vector<std::string> ownHostChecks = {};
};

// Returns why the check cannot run on this node (its target is malformed, or its kind is not allowed), or an
// empty string if it can. `configured` means that the check comes from the node's configuration.
std::string refusalOf(const CheckSpec& check, bool configured, const CheckRules& rules);

}  // namespace clusterkit
