#include "api/data/hidden_targets.hpp"

#include <set>
#include <string>

#include "api/common/endpoint_call.hpp"
#include "cluster/model/services.hpp"
#include "services/spec/check_target.hpp"

namespace clusterkit::http {
namespace {

// Returns the check of `stored` from which `copy` was read, or null.
const CheckSpec* originalOf(const CheckSpec& copy, const ServiceRecord& stored) {
  for (const ServiceCheck& check : stored.checks)
    if (check.spec.id == copy.id && check.spec.kind == copy.kind && shownTarget(check.spec) == copy.target &&
        !hasHiddenParts(check.spec))
      return &check.spec;
  return nullptr;
}

// A loopback or wildcard address means another server on each machine.
bool isSameServerOnBoth(const ClusterState& state, const CheckSpec& check, const NodeId& a, const NodeId& b) {
  const auto target = parseHttpTarget(check.target);
  if (target && !target->url.server.isLoopback() && !target->url.server.isWildcard()) return true;
  return hostOf(state, {.node = a, .spec = {}}) == hostOf(state, {.node = b, .spec = {}});
}

std::string realTarget(const ClusterState& state, const Call& call, const ServiceRecord& service,
                       const CheckSpec& copy) {
  const ServiceSpec& spec = service.spec;
  if (const ServiceRecord* present = findService(state, service.node, spec.id))
    if (const CheckSpec* original = originalOf(copy, *present)) return original->target;
  requireCurrentState(call);
  std::set<std::string> targets;
  for (const ServicePointer& other : instancesElsewhere(state, service.node, spec.service, spec.id))
    if (const CheckSpec* original = originalOf(copy, *other);
        original != nullptr && isSameServerOnBoth(state, *original, other->node, service.node))
      targets.insert(original->target);
  return targets.size() == 1 ? *targets.begin() : copy.target;
}

}  // namespace

void restoreHiddenTargets(const ClusterState& state, const Call& call, ServiceRecord& service) {
  for (ServiceCheck& check : service.checks)
    if (hasHiddenParts(check.spec)) check.spec.target = realTarget(state, call, service, check.spec);
}

}  // namespace clusterkit::http
