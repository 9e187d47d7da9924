#include "services/agent/instance_returns.hpp"

#include <algorithm>
#include <utility>

#include "cluster/model/service_moves.hpp"
#include "cluster/model/services.hpp"
#include "services/spec/no_result.hpp"

namespace clusterkit {
namespace {

constexpr Duration kReturnRetry = std::chrono::milliseconds(500);
constexpr std::size_t kMaxReturnsInFlight = 32;

// An instance on a node in maintenance would be critical.
bool canTakeInstances(const ClusterState& state, const NodeId& self, std::uint64_t boot) {
  const NodeRecord* node = state.findNode(self);
  return node != nullptr && node->spec.boot == boot && isPlaceable(node->status) && !node->stopping &&
         conditionOf(state, self) != CheckStatus::Critical;
}

// The registration would also remove any other instance with the same name and ID.
bool mayReturn(const ClusterState& state, const NodeId& self, const ServiceRecord& service) {
  const NodeRecord* node = state.findNode(service.node);
  return node != nullptr && std::ranges::count(service.formerNodes, self) > 0 &&
         isMovable(state, *node, service) && !hasTakenIds(state, self, service) &&
         instancesElsewhere(state, service.node, service.spec.service, service.spec.id).empty();
}

}  // namespace

InstanceReturns::InstanceReturns(EventLoop& loop, const Coordinator& coordinator, Log& log, NodeId self,
                                 std::uint64_t boot, Propose propose)
    : coordinator_(coordinator),
      log_(log),
      self_(std::move(self)),
      boot_(boot),
      propose_(std::move(propose)),
      retry_(loop, [this] { proposeNext(); }) {}

void InstanceReturns::add(const std::vector<std::string>& keys) {
  waiting_.insert(keys.begin(), keys.end());
  proposeNext();
}

void InstanceReturns::proposeNext() {
  if (waiting_.empty() || retry_.pending()) return;
  const auto state = coordinator_.state();
  if (!canTakeInstances(*state, self_, boot_)) return retry_.startAfter(kReturnRetry);
  while (!waiting_.empty() && inFlight_ < kMaxReturnsInFlight) {
    const ServicePointer* service = state->services.find(*waiting_.begin());
    waiting_.erase(waiting_.begin());
    if (service != nullptr && mayReturn(*state, self_, **service)) takeBack(**service);
  }
}

void InstanceReturns::takeBack(ServiceRecord service) {
  const std::string id = service.spec.id, key = keyOnNode(service.node, id);
  const std::uint64_t expected = service.changedAt.value;
  assignToNode(service, self_);
  // A failure on the other node must not start `deregister_after` here.
  for (ServiceCheck& check : service.checks)
    if (check.status == CheckStatus::Critical && check.spec.interval > Duration{})
      check.output = kNoResultYet;
  ++inFlight_;
  propose_(RegisterService{std::move(service), expected},
           [this, id, key](const facade::Answer<Outcome>& response) {
             --inFlight_;
             if (!response || response.value().code == OutcomeCode::VersionConflict) {
               waiting_.insert(key);
               return retry_.startAfter(kReturnRetry);
             }
             if (!response.value().applied())
               log_.warn("service_not_registered", {{"service", id}, {"reason", response.value().message}});
             proposeNext();
           });
}

}  // namespace clusterkit
