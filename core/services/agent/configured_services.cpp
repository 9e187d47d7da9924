#include "services/agent/configured_services.hpp"

#include <algorithm>

#include "cluster/model/services.hpp"
#include "services/spec/no_result.hpp"

namespace clusterkit {

bool differsInWeightsOrFlags(const ServiceRecord& a, const ServiceRecord& b) {
  return a.passingWeight != b.passingWeight || a.warningWeight != b.warningWeight ||
         a.enableTagOverride != b.enableTagOverride;
}

ServiceRecord withoutHeldChecks(const ClusterState& state, const ConfiguredServices& configured,
                                ServiceRecord service) {
  for (std::size_t i = 0; i < service.checks.size(); ++i) {
    const std::string& id = service.checks[i].spec.id;
    const std::string* holder = state.serviceIndex.byCheck.find(keyOnNode(service.node, id));
    if (holder == nullptr || *holder == service.spec.id) continue;
    const auto isHolder = [holder](const ServiceRecord& other) { return other.spec.id == *holder; };
    if (std::ranges::none_of(configured.services, isHolder) ||
        findCheck(state, service.node, id)->spec.attached)
      continue;
    CheckSpec pending;
    pending.id = "_pending:" + service.spec.id + ":" + std::to_string(i + 1);
    service.checks[i] = {pending, CheckStatus::Critical, std::string(kNoResultYet)};
  }
  return service;
}

bool isPendingCheck(const ServiceCheck& check) {
  return check.spec.kind == CheckKind::Ttl && check.spec.interval == Duration{} &&
         check.output == kNoResultYet;
}

}  // namespace clusterkit
