// Decides which source addresses a node records for its machine (docs/reference/access.md). The functions are
// pure.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "config/addresses/interfaces.hpp"

namespace clusterkit {

// All addresses in SourceFindings are numeric.
struct SourceFindings {
  std::vector<std::string> advertised;    // The node's advertised hosts have these addresses.
  std::vector<std::string> recorded;      // The replicated state has these for the node.
  std::vector<std::string> sources = {};  // The kernel now connects to the members from these.
};

// Returns false if there is nothing to record and nothing to drop, whatever the interfaces are.
bool dependsOnInterfaces(const SourceFindings& findings);

// Returns the addresses that the state should have for the node. They equal `recorded` if nothing changes.
// A recorded address stays while the machine has it, because open connections may still use it. New sources
// come first, and displace the oldest unused addresses beyond kMaxSourceAddresses.
std::vector<std::string> chooseSourceAddresses(const SourceFindings& findings,
                                               std::span<const Interface> interfaces);

}  // namespace clusterkit
