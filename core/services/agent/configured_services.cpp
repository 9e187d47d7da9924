#include "services/agent/configured_services.hpp"

#include "cluster/codec/upgrade.hpp"
#include "services/checks/check_result.hpp"
#include "services/spec/check_target.hpp"

namespace clusterkit {

std::string whyNoLoginYet(const ClusterState& state, const ServiceRecord& service) {
  for (const ServiceCheck& check : service.checks)
    if (state.level < 2 && hasLogin(check.spec))
      return "check " + check.spec.id +
             ": a user in the URL needs feature level 2, the cluster is at feature level " +
             std::to_string(state.level);
  return {};
}

std::string whyNotYet(const ClusterState& state, const ServiceRecord& service) {
  const auto refusal = notYet(state, RegisterService{service});
  return refusal ? "its check cannot run yet: " + refusal->message : whyNoLoginYet(state, service);
}

ServiceRecord withStandIns(ServiceRecord service, const std::string& reason) {
  for (ServiceCheck& check : service.checks) {
    CheckSpec forEver;
    forEver.id = check.spec.id;
    check = {forEver, CheckStatus::Critical, checkOutput(reason)};
  }
  return service;
}

}  // namespace clusterkit
