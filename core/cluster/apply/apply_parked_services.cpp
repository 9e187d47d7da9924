// Keeps services beyond the end of their node. Cluster-wide instances move to another node. A recovery
// removes all nodes but one; their services are parked, and return when their nodes join.
#include <algorithm>
#include <tuple>
#include <utility>

#include "cluster/apply/apply_step.hpp"
#include "cluster/codec/collections.hpp"
#include "cluster/model/services.hpp"
#include "services/spec/check_target.hpp"
#include "services/spec/no_result.hpp"

namespace clusterkit {
namespace {

// A configured service without checks is restored completely from its node's configuration.
bool isWorthKeeping(const ServiceRecord& service) { return !service.fixed || !service.checks.empty(); }

constexpr FeatureLevel kServiceMovesLevel = 5;

// Returns whether another node would check something else. Nodes with loopback addresses share one machine.
bool needsItsNode(const NodeRecord& node, const ServiceRecord& service, const CheckSpec& check) {
  std::optional<Address> server;
  if (const auto http = parseHttpTarget(check.target))
    server = http->url.server;
  else if (const auto other = parseGrpcTarget(check.target))
    server = other->server;
  const bool isOneMachine = parseAddress(node.spec.httpAddress).value_or(Address()).isLoopback();
  return check.kind == CheckKind::Script ||
         (server && server->isLoopback() && (!isOneMachine || server->host != service.spec.address));
}

// An instance of the followed service has the data of its node's partitions.
bool isMovable(const ClusterState& state, const NodeRecord& node, const ServiceRecord& service) {
  return service.clusterWide && service.spec.service != followed(state) &&
         std::ranges::none_of(service.checks, [&](const ServiceCheck& check) {
           return needsItsNode(node, service, check.spec);
         });
}

// Prefers healthy nodes that stay, and then the same zone. A hash spreads the instances among those nodes.
const NodeRecord* nextNodeFor(const ApplyStep& step, const ServiceRecord& service, const std::string& zone) {
  const ClusterState& state = step.state;
  step.spend(state.nodes.size());
  const NodeRecord* best = nullptr;
  std::tuple<bool, bool, bool, std::uint64_t> bestRank;
  for (const auto& entry : state.nodes) {
    const NodeRecord& node = *entry.value;
    const auto isTaken = [&](const ServiceCheck& check) {
      return findCheck(state, entry.key, check.spec.id) != nullptr;
    };
    if (!isLive(node.status) || findService(state, entry.key, service.spec.id) != nullptr ||
        std::ranges::any_of(service.checks, isTaken))
      continue;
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

// A node that has failed takes the remaining time of its TTLs with it, and the instance may have failed too.
// The results of a node that was already gone are outdated.
void moveClusterWideServices(ApplyStep& step, const NodeRecord& node, NodeStatus next) {
  if (step.state.level < kServiceMovesLevel) return;
  const auto services = step.state.services;
  const std::string prefix = keyOnNode(node.spec.id, "");
  for (auto at = services.from(prefix); at && at->key.starts_with(prefix); ++at) {
    step.spend();
    if (!isMovable(step.state, node, *at->value)) continue;
    const NodeRecord* target = nextNodeFor(step, *at->value, node.spec.zone);
    if (target == nullptr) continue;
    ServiceRecord service = *at->value;
    service.node = target->spec.id;
    for (ServiceCheck& check : service.checks) {
      const bool losesTtl = check.spec.kind == CheckKind::Ttl && next == NodeStatus::Down && !node.stopping;
      if (check.spec.interval > Duration{} && (losesTtl || !isLive(node.status)))
        check = {check.spec, CheckStatus::Critical, std::string(kNoResultYet)};
      check.changedAt = step.index;
    }
    removeService(step, at->value);
    storeService(step, std::move(service));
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
