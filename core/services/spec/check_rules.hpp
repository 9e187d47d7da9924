// What a node lets the checks of its services do. Pure.
#pragma once

#include <string>
#include <vector>

#include "services/spec/service_check.hpp"

namespace clusterkit {

struct CheckRules {
  bool scripts = false;                   // of its own configuration
  bool registeredScripts = false;         // also those that somebody has registered at run time
  std::vector<std::string> targets = {};  // see TargetRules
  std::string authorities = {};           // PEM file, of servers that speak TLS; empty: those of the system
};

// Why a check cannot run here: its target is malformed, or its kind is not allowed; empty: it can.
std::string refusalOf(const CheckSpec& check, bool configured, const CheckRules& rules);

}  // namespace clusterkit
