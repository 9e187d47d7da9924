#include "cluster/apply/apply_old_results.hpp"

#include <utility>

#include "cluster/codec/collections.hpp"
#include "cluster/model/services.hpp"
#include "services/spec/no_result.hpp"

namespace clusterkit {
namespace {

// From this level on, a node's old check results can be discarded until the checks have run again.
constexpr FeatureLevel kForgottenResultsLevel = 2;
// From this level on, a configured service that is removed keeps its checks for its return.
constexpr FeatureLevel kParkedChecksLevel = 2;

ServiceCheck withoutResult(const ApplyStep& step, const CheckSpec& check) {
  return {check, CheckStatus::Critical, std::string(kNoResultYet), step.index};
}

}  // namespace

void forgetCheckResults(ApplyStep& step, const NodeId& node) {
  if (step.state.level < kForgottenResultsLevel) return;
  const std::string prefix = keyOnNode(node, "");
  std::vector<ServiceRecord> changed;
  for (auto at = step.state.services.from(prefix); at && at->key.starts_with(prefix); ++at) {
    ServiceRecord service = *at->value;
    for (ServiceCheck& check : service.checks)
      if (check.status != CheckStatus::Critical && check.spec.interval > Duration{})
        check = withoutResult(step, check.spec);
    if (service.checks != at->value->checks) changed.push_back(std::move(service));
  }
  for (ServiceRecord& service : changed) {
    const CheckStatus condition = conditionOf(step.state, node);
    storeService(step, std::move(service));
    nodeConditionChanged(step, node, condition);
  }
}

void forgetCheckResults(ApplyStep& step, ServiceRecord service) {
  for (ServiceCheck& check : service.checks)
    if (check.spec.interval > Duration{}) check = withoutResult(step, check.spec);
  storeService(step, std::move(service));
}

void parkConfiguredChecks(ApplyStep& step, const ServiceRecord& service) {
  if (step.state.level < kParkedChecksLevel || !service.fixed) return;
  ServiceRecord parked = service;
  std::erase_if(parked.checks, [](const ServiceCheck& check) { return check.spec.attached; });
  if (parked.checks.empty())
    step.state.parkedServices.erase(keyOnNode(service.node, service.spec.id));
  else
    put(step.state.parkedServices, step.seed(),
        ParkedService{std::make_shared<const ServiceRecord>(std::move(parked))});
}

std::vector<ServiceCheck> unparkChecks(ApplyStep& step, const ServiceRecord& service) {
  const std::string key = keyOnNode(service.node, service.spec.id);
  const ParkedService* parked = step.state.parkedServices.find(key);
  if (parked == nullptr || !parked->service->fixed) return {};
  std::vector<ServiceCheck> checks;
  for (const ServiceCheck& check : parked->service->checks)
    // A check is dropped if another service has taken its id.
    if (findCheck(step.state, service.node, check.spec.id) == nullptr)
      checks.push_back(withoutResult(step, check.spec));
  step.state.parkedServices.erase(key);
  return checks;
}

}  // namespace clusterkit
