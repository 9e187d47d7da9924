// The services of this node's configuration, and what the cluster's feature level allows of them. The
// functions are pure.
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

// Returns a refusal if a check's URL has credentials and the feature level is below 2, where nodes would show
// the password. Otherwise returns an empty string.
std::string whyNoLoginYet(const ClusterState& state, const ServiceRecord& service);
// Returns why the feature level does not allow the service with its checks, or an empty string if it does.
std::string whyNotYet(const ClusterState& state, const ServiceRecord& service);
// Replaces each check by one that stays critical with `reason` as its output, so that the unchecked service
// does not count as healthy.
ServiceRecord withStandIns(ServiceRecord service, const std::string& reason);

}  // namespace clusterkit
