#include "cluster/model/service_moves.hpp"

#include <algorithm>

#include "cluster/model/services.hpp"
#include "services/spec/check_origin.hpp"
#include "services/spec/check_target.hpp"

namespace clusterkit {
namespace {

constexpr std::size_t kMaxFormerNodes = 4;

Address advertisedBy(const NodeRecord& node) {
  return parseAddress(node.spec.httpAddress).value_or(Address());
}

// Returns whether another node would check something else. Nodes with loopback addresses share one machine.
bool needsItsNode(const NodeRecord& node, const ServiceRecord& service, const CheckSpec& check) {
  std::optional<Address> server;
  if (const auto http = parseHttpTarget(check.target))
    server = http->url.server;
  else if (const auto other = parseGrpcTarget(check.target))
    server = other->server;
  const bool isOneMachine = advertisedBy(node).isLoopback();
  return check.kind == CheckKind::Script ||
         (server && server->isLoopback() && (!isOneMachine || server->host != service.spec.address));
}

}  // namespace

// An instance of the followed service has the data of its node's partitions.
bool isMovable(const ClusterState& state, const NodeRecord& node, const ServiceRecord& service) {
  return service.clusterWide && service.spec.service != followed(state) &&
         std::ranges::none_of(service.checks, [&](const ServiceCheck& check) {
           return needsItsNode(node, service, check.spec);
         });
}

// A node that advertises a loopback address shares its machine with all others, also with removed ones.
bool isRemoteOn(const ClusterState& state, const NodeId& node, const CheckSpec& check) {
  if (check.origin.empty() || check.origin == node) return false;
  const NodeRecord* runner = state.findNode(node);
  if (isRemote(check) || runner == nullptr) return true;
  const Address here = advertisedBy(*runner);
  const NodeRecord* origin = state.findNode(check.origin);
  if (origin == nullptr) return !here.isLoopback();
  const Address there = advertisedBy(*origin);
  return here.host != there.host && !(here.isLoopback() && there.isLoopback());
}

bool hasTakenIds(const ClusterState& state, const NodeId& node, const ServiceRecord& service) {
  const auto isTaken = [&](const ServiceCheck& check) {
    return findCheck(state, node, check.spec.id) != nullptr;
  };
  return findService(state, node, service.spec.id) != nullptr || std::ranges::any_of(service.checks, isTaken);
}

void rememberNode(const ClusterState& state, ServiceRecord& service) {
  if (state.level < kServiceReturnsLevel) return;
  std::vector<NodeId>& former = service.formerNodes;
  std::erase_if(former, [&state](const NodeId& node) { return state.findNode(node) == nullptr; });
  if (former.size() >= kMaxFormerNodes) former.pop_back();
  former.push_back(service.node);
}

void assignToNode(ServiceRecord& service, const NodeId& node) {
  service.node = node;
  service.formerNodes.erase(std::ranges::find(service.formerNodes, node), service.formerNodes.end());
}

std::optional<WallTime> movedSince(const ServiceRecord& service, std::string_view check) {
  const auto moved = std::ranges::find(service.movedChecks, check, &MovedCheck::id);
  return moved != service.movedChecks.end() ? std::optional(moved->since) : std::nullopt;
}

void noteMovedChecks(ServiceRecord& service, WallTime now) {
  for (const ServiceCheck& check : service.checks)
    if (!movedSince(service, check.spec.id)) service.movedChecks.push_back({check.spec.id, now});
}

void pruneMovedChecks(ServiceRecord& service) {
  std::erase_if(service.movedChecks, [&service](const MovedCheck& moved) {
    return std::ranges::none_of(service.checks, [&moved](const ServiceCheck& check) {
      return check.spec.id == moved.id && check.status != CheckStatus::Critical &&
             check.spec.interval > Duration{};
    });
  });
}

bool awaitsFormerNode(const ClusterState& state, const ServiceRecord& service) {
  return std::ranges::any_of(service.formerNodes,
                             [&state](const NodeId& node) { return state.findNode(node) != nullptr; });
}

bool expectsFormerNode(const ClusterState& state, const ServiceRecord& service, WallTime now) {
  return std::ranges::any_of(service.formerNodes, [&state, now](const NodeId& id) {
    const NodeRecord* node = state.findNode(id);
    if (node == nullptr) return false;
    const bool isPlanned = node->stopping || node->status == NodeStatus::Left;
    return isLive(node->status) || (isPlanned && now - node->absentSince < kPlannedAbsenceTimeout);
  });
}

}  // namespace clusterkit
