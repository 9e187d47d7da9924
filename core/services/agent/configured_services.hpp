// The services of this node's configuration. The functions are pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "cluster/model/state.hpp"
#include "services/spec/check_rules.hpp"

namespace clusterkit {

struct ConfiguredServices {
  std::vector<ServiceRecord> services;  // The records include their checks.
  CheckRules rules;
  std::uint64_t otherFiles = 0;  // The rest of the node needs this many descriptors.
  // The node proposes statuses at most this often, because no rate limit applies to TTL reports.
  Duration minStatusInterval{};
};

// Returns whether the records differ in a field that the node's own record does not carry, apart from checks.
bool differsInWeightsOrFlags(const ServiceRecord& a, const ServiceRecord& b);

// Returns the configured service as it can be registered now. A check whose ID another configured service
// has yet to give up is replaced by a critical one with a temporary ID.
ServiceRecord withoutHeldChecks(const ClusterState& state, const ConfiguredServices& configured,
                                ServiceRecord service);

// Returns whether the stored check only stands for one that its node has yet to register, or that has never
// had a report and never expires.
bool isPendingCheck(const ServiceCheck& check);

}  // namespace clusterkit
