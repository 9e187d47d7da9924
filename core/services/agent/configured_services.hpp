// The services of this node's configuration, and what of them a cluster can take. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cluster/model/state.hpp"
#include "services/spec/check_rules.hpp"

namespace clusterkit {

struct ConfiguredServices {
  std::vector<ServiceRecord> services;  // with their checks
  CheckRules rules;
  std::uint64_t otherFiles = 0;  // descriptors that the node needs beside those of checks
};

// Nodes below feature level 2 would show the password in a check's URL. Empty: there is no such reason.
std::string whyNoLoginYet(const ClusterState& state, const ServiceRecord& service);
// Why the feature level does not allow the service with its checks; empty: it does.
std::string whyNotYet(const ClusterState& state, const ServiceRecord& service);
// In place of each check one that is critical and says why, so that the service does not pass unchecked.
ServiceRecord withStandIns(ServiceRecord service, const std::string& reason);

}  // namespace clusterkit
