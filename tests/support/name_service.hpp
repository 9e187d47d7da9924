// Replaces the name service for this program and its plugins. A test can set the addresses of some names; all
// other names resolve as usual.
#pragma once

#include <string>
#include <vector>

namespace clusterkit::test {

// Makes the name resolve to these IP addresses, in this order. [any]
void setAddresses(const std::string& name, std::vector<std::string> addresses);

}  // namespace clusterkit::test
