// Keeps services beyond the end of their node. Cluster-wide instances move to another node. A recovery
// removes all nodes but one; their services are parked, and return when their nodes join.
#include <algorithm>
#include <tuple>
#include <utility>

#include "cluster/apply/apply_step.hpp"
#include "cluster/codec/collections.hpp"
#include "cluster/model/service_moves.hpp"
#include "cluster/model/services.hpp"
#include "services/spec/no_result.hpp"

namespace clusterkit {
namespace {

// A configured service without checks is restored completely from its node's configuration.
bool isWorthKeeping(const ServiceRecord& service) { return !service.fixed || !service.checks.empty(); }

// From this level on, cluster-wide instances move off a node that goes away.
constexpr FeatureLevel kServiceMovesLevel = 5;

// Prefers healthy nodes that stay, and then the same zone. A hash spreads the instances among those nodes.
const NodeRecord* nextNodeFor(const ApplyStep& step, const ServiceRecord& service, const std::string& zone) {
  const ClusterState& state = step.state;
  step.spend(state.nodes.size());
  const NodeRecord* best = nullptr;
  std::tuple<bool, bool, bool, std::uint64_t> bestRank;
  for (const auto& entry : state.nodes) {
    const NodeRecord& node = *entry.value;
    if (!isLive(node.status) || hasTakenIds(state, entry.key, service)) continue;
    const std::tuple rank(conditionOf(state, entry.key) == CheckStatus::Passing,
                          isPlaceable(node.status) && !node.stopping, node.spec.zone == zone,
                          sipHash(step.seed(), keyOnNode(entry.key, service.spec.id)));
    if (best != nullptr && rank <= bestRank) continue;
    best = &node;
    bestRank = rank;
  }
  return best;
}

}  // namespace

// The results of a node that was already gone are outdated.
void moveClusterWideServices(ApplyStep& step, const NodeRecord& node, NodeStatus next) {
  if (step.state.level < kServiceMovesLevel) return;
  const bool losesTtls = step.state.level < kMovedStatusLevel && next == NodeStatus::Down && !node.stopping;
  const auto services = step.state.services;
  const std::string prefix = keyOnNode(node.spec.id, "");
  for (auto at = services.from(prefix); at && at->key.starts_with(prefix); ++at) {
    step.spend();
    if (!isMovable(step.state, node, *at->value)) continue;
    const NodeRecord* target = nextNodeFor(step, *at->value, node.spec.zone);
    if (target == nullptr) continue;
    ServiceRecord service = *at->value;
    rememberNode(step.state, service);
    assignToNode(service, target->spec.id);
    for (ServiceCheck& check : service.checks) {
      const bool losesTtl = losesTtls && check.spec.kind == CheckKind::Ttl;
      if (check.spec.interval > Duration{} && (losesTtl || !isLive(node.status)))
        check = {check.spec, CheckStatus::Critical, std::string(kNoResultYet)};
    }
    moveService(step, at->value, std::move(service));
  }
}

void parkServices(ApplyStep& step, const NodeId& node) {
  const std::string prefix = keyOnNode(node, "");
  for (auto at = step.state.services.from(prefix); at && at->key.starts_with(prefix); ++at) {
    step.spend();
    if (isWorthKeeping(*at->value)) put(step.state.parkedServices, step.seed(), ParkedService{at->value});
  }
}

std::vector<ServicePointer> takeParkedServices(ClusterState& state, const NodeId& node) {
  const std::string prefix = keyOnNode(node, "");
  std::vector<ServicePointer> services;
  for (auto at = state.parkedServices.from(prefix); at && at->key.starts_with(prefix); ++at)
    services.push_back(at->value.service);
  for (const ServicePointer& service : services) state.parkedServices.erase(keyOf(service));
  return services;
}

// A parked registration is dropped if the node's configuration now uses its id. The configured services have
// already taken their parked checks.
void unparkServices(ApplyStep& step, const NodeId& node) {
  for (const ServicePointer& parked : takeParkedServices(step.state, node)) {
    if (parked->fixed) continue;
    ServiceRecord service = *parked;
    for (ServiceCheck& check : service.checks) check = {check.spec};  // Its status is unknown.
    returnService(step, std::move(service));
  }
}

}  // namespace clusterkit
