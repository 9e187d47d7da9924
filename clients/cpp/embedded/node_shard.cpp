// The callbacks and the routes of the public Node.
#include <utility>

#include "base/exit_code.hpp"
#include "clients/cpp/embedded/node_parts.hpp"
#include "cluster/codec/upgrade.hpp"
#include "cluster/model/services.hpp"
#include "os/alarm.hpp"

namespace clusterkit {
namespace {

// The cluster lets a write that ends within this time finish before it relies on a new owner.
constexpr Duration kQuickWrite = std::chrono::milliseconds(500);

[[noreturn]] void failRoute(const std::string& reason) { throw NodeError(reason, 0); }

std::string requireAddress(const NodeRecord& node, const std::string& service) {
  std::string address = serviceAddressOf(node, service);
  if (address.empty()) failRoute(missingAddress(node.spec.id, service));
  return address;
}

}  // namespace

std::string Node::Parts::shardRefusal() {
  const std::lock_guard lock(mutex);
  return shardCalls ? shardCalls->refusal() : std::string();
}

KeyRoute Node::Parts::routeOf(std::string_view key, const KeyRoute* earlier) {
  if (shard.service.empty())
    throw NodeError("a route needs Node::shard before the start", kExitConfiguration);
  const MonotonicTime madeAt = bootNow();
  const bool mayLead = permits().asPrimary, isOld = isStale();
  const auto state = node.coordinator().state();
  if (!state->exists()) failRoute("this node is not part of a cluster yet");
  if (isMigrating(*state)) failRoute(migrationText(*state));
  if (isOld) failRoute("the partition map is older than maxAge: no quorum has confirmed it");
  const auto partition = earlier ? parsePartitionId(earlier->partition) : state->partitions->partitionOf(key);
  if (!partition || !state->partitions->contains(*partition))
    failRoute("this is not a route of this cluster");
  KeyRoute route{toString(*partition), state->partitions->epochOf(*partition), false, {}, {}, madeAt};
  const NodeRecord* primary = state->findNode(state->partitions->primaryOf(*partition));
  if (primary == nullptr || !isLive(primary->status) ||
      conditionOf(*state, *partition) == PartitionCondition::Offline)
    failRoute(route.partition + " has no primary that is up; clusterkit check says why");
  route.isLocal = primary->spec.id == settings.node.id;
  if (!route.isLocal) {
    route.primary = requireAddress(*primary, shard.service);
    return route;
  }
  if (!mayLead) {
    if (const std::string refusal = shardRefusal(); !refusal.empty()) failRoute(refusal);
    failRoute(settings.node.id + " was the primary of " + route.partition +
              ", but the cluster does not confirm that it still is");
  }
  route.primary = serviceAddressOf(*primary, shard.service);
  for (const MemberId member : state->partitions->replicasOf(*partition))
    if (const NodeRecord& replica = *state->findNode(member);
        isLive(replica.status) && !lacksDataHook(replica))
      route.replicas.push_back(requireAddress(replica, shard.service));
  return route;
}

void Node::shard(ShardOptions options) {
  const auto entered = enterNode(this);
  parts_->requireOwnProcess();
  if (!options.merge || !options.drop || options.service.empty() || !isProgramName(options.service))
    throw NodeError(
        "ShardOptions needs merge, drop, and a service of up to 64 letters, digits, '.', '_' or '-'",
        kExitConfiguration);
  const std::lock_guard lock(parts_->mutex);
  if (parts_->phase != Parts::Phase::Created || !parts_->shard.service.empty())
    throw NodeError("call Node::shard once, before the node is started", kExitConfiguration);
  parts_->node.setShardedService(options.service);
  parts_->shard = std::move(options);
}

KeyRoute Node::route(std::string_view key) const {
  const auto entered = enterNode(this);
  return parts_->routeOf(key, nullptr);
}

void Node::confirm(const KeyRoute& route) const {
  const auto entered = enterNode(this);
  if (!route.isLocal) failRoute("this instance is not the primary of " + route.partition);
  if (bootNow() - route.madeAt < kQuickWrite) return;
  const KeyRoute now = parts_->routeOf({}, &route);
  if (!now.isLocal || now.epoch != route.epoch || now.replicas != route.replicas)
    failRoute("the owners of " + route.partition + " have changed during the write");
}

}  // namespace clusterkit
