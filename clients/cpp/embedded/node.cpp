// The lookups and the status of the public Node.
#include <clusterkit/node.hpp>

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "clients/cpp/embedded/answered.hpp"
#include "clients/cpp/embedded/node_parts.hpp"
#include "clients/cpp/embedded/public_view.hpp"
#include "cluster/codec/upgrade.hpp"
#include "cluster/model/primary_lease.hpp"
#include "facade/cluster_health.hpp"
#include "facade/leader_calls.hpp"
#include "node/settings_view.hpp"

namespace clusterkit {
namespace {

bool hasPrimary(const Partition& partition, const std::string& nodeId) { return partition.primary == nodeId; }

bool hasReplica(const Partition& partition, const std::string& nodeId) {
  return std::ranges::find(partition.replicas, nodeId) != partition.replicas.end();
}

}  // namespace

std::optional<Duration> Node::Parts::timeUntilStale() {
  const auto age = started && process.isThis() ? node.cluster().local.stateAge(std::nullopt) : std::nullopt;
  return age ? std::optional(maxAge - *age) : std::nullopt;
}

Node::Parts::Permits Node::Parts::permits() {
  if (!started || hasFailed) return {};  // The cluster gives the partitions of a failed node to others.
  if (isStale()) return {};
  if ((hasDataHook || !shard.service.empty()) && !node.mayCallbacksServe()) return {};
  const bool hasLease = allowsStalePrimary || (process.isThis() && node.cluster().local.holdsLease());
  return {.asReplica = true, .asPrimary = hasLease || !fencesPrimaries(*node.coordinator().state())};
}

// The permits say nothing about `partition`, which the caller may have read long ago.
bool Node::Parts::stillHas(const Partition& partition,
                           bool (*hasRole)(const Partition&, const std::string&)) {
  const auto state = node.coordinator().state();
  return partition.number < state->partitions->partitionCount() &&
         hasRole(publicPartition(*state, PartitionId(partition.number)), settings.node.id);
}

RunningNode& Node::running() const {
  const auto entered = enterNode(this);
  return parts_->node;
}

std::string Node::myNodeId() const {
  const auto entered = enterNode(this);
  return parts_->settings.node.id;
}

std::string Node::httpAddress() const {
  const auto entered = enterNode(this);
  return advertisedHttp(parts_->settings.http);
}

Partition Node::getPartition(std::string_view key) const {
  const auto entered = enterNode(this);
  const Parts::Permits permits = parts_->permits();
  const auto state = parts_->node.coordinator().state();
  if (!state->exists()) throw NodeError("this node is not part of a cluster yet", 0);
  if (isMigrating(*state)) throw NodeError(migrationText(*state), 0);
  Partition partition = publicPartition(*state, state->partitions->partitionOf(key));
  // A program that forwards to the other owners would get its request back from them.
  const std::string& self = parts_->settings.node.id;
  if ((hasPrimary(partition, self) && !permits.asPrimary) ||
      (hasReplica(partition, self) && !permits.asReplica)) {
    partition.primary.clear();
    partition.replicas.clear();
  }
  return partition;
}

std::optional<ClusterNode> Node::getPrimary(const Partition& partition) const {
  const auto entered = enterNode(this);
  const auto state = parts_->node.coordinator().state();
  if (hasPrimary(partition, myNodeId()) && !isPrimary(partition)) return std::nullopt;
  const NodeRecord* record = state->findNode(partition.primary);
  return record != nullptr ? std::optional(publicNode(*record)) : std::nullopt;
}

std::vector<ClusterNode> Node::getReplicas(const Partition& partition) const {
  const auto entered = enterNode(this);
  const auto state = parts_->node.coordinator().state();
  std::vector<ClusterNode> out;
  for (const std::string& id : partition.replicas)
    if (const NodeRecord* record = state->findNode(id)) out.push_back(publicNode(*record));
  return out;
}

std::vector<ClusterNode> Node::getNodes() const { return cluster().nodes; }

std::vector<ClusterNode> Node::getNodes(const Partition& partition) const {
  std::vector<ClusterNode> owners = getReplicas(partition);
  if (auto primary = getPrimary(partition)) owners.insert(owners.begin(), *std::move(primary));
  return owners;
}

bool Node::isPrimary(const Partition& partition) const {
  const auto entered = enterNode(this);
  return hasPrimary(partition, myNodeId()) && parts_->permits().asPrimary &&
         parts_->stillHas(partition, hasPrimary);
}

bool Node::isReplica(const Partition& partition) const {
  const auto entered = enterNode(this);
  return hasReplica(partition, myNodeId()) && parts_->permits().asReplica &&
         parts_->stillHas(partition, hasReplica);
}

bool Node::isStale() const {
  const auto entered = enterNode(this);
  return parts_->isStale();
}

ClusterSummary Node::cluster() const {
  const auto entered = enterNode(this);
  const auto state = parts_->node.coordinator().state();
  ClusterSummary out;
  out.id = hex64(state->facts->id.value);
  out.name = state->facts->name;
  out.partitionCount = state->facts->partitionCount;
  out.replicationFactor = state->facts->replicationFactor;
  out.epoch = state->mapEpoch();
  out.index = state->appliedIndex;
  for (const auto& entry : state->nodes) out.nodes.push_back(publicNode(*entry.value));
  for (std::uint32_t i = 0; i < state->partitions->partitionCount(); ++i) {
    Partition& partition = out.partitions.emplace_back(publicPartition(*state, PartitionId(i)));
    for (const MemberId owner : returningOwners(*state, PartitionId(i)))
      partition.replicas.emplace_back(state->nodeIdOf(owner));
  }
  return out;
}

NodeMetrics Node::metrics() const {
  const auto entered = enterNode(this);
  parts_->requireRunning();
  const facade::NodeView view = parts_->node.cluster().local.node();
  const auto state = parts_->node.coordinator().state();
  NodeMetrics out;
  out.nodeCount = state->nodes.size();
  out.partitionCount = state->partitions->partitionCount();
  const http::HttpStats& stats = parts_->node.httpStats();
  out.requestCount = stats.requests;
  out.errorCount = stats.byClass[4] + stats.byClass[5];
  out.isLeader = view.role == facade::ConsensusRole::Leader;
  out.raftState = facade::raftStateName(view.role);
  out.uptime = view.uptime;
  return out;
}

NodeHealth Node::health() const {
  const auto entered = enterNode(this);
  NodeHealth out;
  if (const std::string why = parts_->whyNotRunning(); !why.empty()) {
    out.clusterHealth = toString(HealthStatus::Critical);
    out.reasons.push_back(why);
    return out;
  }
  const facade::Cluster& api = parts_->node.cluster();
  const auto state = api.reader.state();
  const auto membership = api.reader.membership();
  const facade::NodeView view = api.local.node();
  out.clusterHealth = toString(facade::healthSeenBy(*state, *membership, view));
  out.reasons = facade::healthReasons(*state, *membership, view);
  out.ready = !facade::whyNotReady(*state, facade::livePrimariesOf(*state), *membership, view);
  return out;
}

std::uint32_t Node::rebalance() {
  const auto entered = enterNode(this);
  parts_->requireRunning();
  Answered<Outcome> answered;
  facade::startRebalance(parts_->node.cluster(), {parts_->deadline(), std::nullopt}, answered.callback());
  const Outcome outcome = answered.wait();
  if (!outcome.applied()) throw NodeError(outcome.message, 0);
  const auto state = parts_->node.coordinator().state();
  if (state->rebalance) return state->rebalance->partitionsToMove;
  return state->lastRebalance ? state->lastRebalance->rebalance.partitionsToMove : 0;
}

}  // namespace clusterkit
