#include "api/admin/cluster_metrics.hpp"

#include <algorithm>

#include "api/common/backends.hpp"
#include "api/groups/group_metrics.hpp"
#include "cluster/quota/quotas.hpp"
#include "facade/application_health.hpp"

namespace clusterkit::http {
namespace {

class Gauges {
 public:
  void add(const char* name, const char* help, double value) {
    all_.push_back({name, help, MetricFamily::Type::Gauge, {{{}, value, 0, {}}}});
  }
  void add(const char* name, const char* help, LogIndex index) {
    add(name, help, static_cast<double>(index.value));
  }
  void add(MetricFamily family) { all_.push_back(std::move(family)); }
  std::vector<MetricFamily> take() { return std::move(all_); }

 private:
  std::vector<MetricFamily> all_;
};

void addNode(Gauges& gauges, const NodeView& node, bool votes) {
  gauges.add("clusterkit_is_leader", "1 on the leader, 0 on other nodes.",
             node.role == ConsensusRole::Leader ? 1 : 0);
  gauges.add("clusterkit_term", "Current consensus term on this node.", static_cast<double>(node.term.value));
  gauges.add("clusterkit_commit_index", "Newest committed log index.", node.commitIndex);
  gauges.add("clusterkit_applied_index", "Newest applied log index.", node.appliedIndex);
  gauges.add("clusterkit_durable_index", "Newest log index on this node's disk.", node.durableIndex);
  gauges.add("clusterkit_log_entries", "Log entries since this node's last snapshot.",
             LogIndex(node.lastIndex.value - std::min(node.lastIndex, node.snapshotIndex).value));
  const auto between = [](LogIndex newer, LogIndex older) {
    return LogIndex(newer.value - std::min(newer, older).value);
  };
  gauges.add("clusterkit_unsynced_entries", "Log entries not yet written to this node's disk.",
             between(node.lastIndex, node.durableIndex));
  gauges.add("clusterkit_uncommitted_entries",
             votes ? "Log entries on this node not yet stored by a majority."
                   : "Log entries on this node not yet stored by the engine.",
             between(node.lastIndex, node.commitIndex));
  gauges.add("clusterkit_unapplied_entries", "Committed log entries that this node has yet to apply.",
             between(node.commitIndex, node.appliedIndex));
  gauges.add("clusterkit_clock_difference_seconds",
             "Offset of this node's clock from the median of the members' clocks.",
             std::chrono::duration<double>(node.clockAhead).count());
  if (const auto age = node.age())
    gauges.add("clusterkit_contact_age_seconds",
               votes ? "Time since the last contact with the leader; on the leader, with a majority."
                     : "Time since the last response from the engine.",
               std::chrono::duration<double>(*age).count());
  gauges.add("clusterkit_commits_wait",
             votes ? "1 while this node is the leader and no majority stores new entries."
                   : "1 while this node is the leader and the engine does not store new entries.",
             node.role == ConsensusRole::Leader && node.stall && node.stall->writes ? 1 : 0);
  gauges.add("clusterkit_store_full", "1 while this node's disk has no space for writes.",
             node.storeFull ? 1 : 0);
  gauges.add("clusterkit_uptime_seconds", "Time since this node started.",
             std::chrono::duration<double>(node.uptime).count());
}

void addServing(Gauges& gauges, const ClusterState& state, const NodeView& node) {
  gauges.add("clusterkit_stalled",
             "1 while this node is not ready because its writes or linearizable reads do not complete.",
             node.isStalled() ? 1 : 0);
  gauges.add("clusterkit_disk_delay_seconds",
             "How long a write to this node's disk has taken; 0 unless the disk is slow or hangs.",
             std::chrono::duration<double>(node.diskDelay).count());
  if (!node.stall) return;
  MetricFamily waits{"clusterkit_requests_wait",
                     "1 for each thing that this node's requests wait for; absent while they complete.",
                     MetricFamily::Type::Gauge,
                     {}};
  for (const Wait& wait : node.stall->waits) {
    // A member without a node record still needs a label of its own.
    std::string member(state.nodeIdOf(wait.node));
    if (member.empty() && wait.node) member = hex64(wait.node.value);
    waits.samples.push_back(
        {{{"cause", std::string(wordOf(wait.cause))}, {"at_node", std::move(member)}}, 1, 0, {}});
  }
  gauges.add(std::move(waits));
}

void addVoters(Gauges& gauges, const Membership& membership) {
  gauges.add("clusterkit_voters", "Members that vote.",
             static_cast<double>(membership.all(MemberKind::Voter).size()));
  gauges.add("clusterkit_learners", "Members that do not vote.",
             static_cast<double>(membership.all(MemberKind::Learner).size()));
}

void addEngine(Gauges& gauges, const EngineStatus& engine) {
  const auto add = [&](const char* name, const char* help, std::uint64_t value,
                       std::vector<MetricFamily::Label> labels = {}) {
    labels.insert(labels.begin(), MetricFamily::Label{"engine", engine.name});
    gauges.add(
        {name, help, MetricFamily::Type::Gauge, {{std::move(labels), static_cast<double>(value), 0, {}}}});
  };
  add("clusterkit_engine_up", "0 while a problem in the consensus engine blocks writes on this node.",
      engine.stopsWrites() ? 0 : 1);
  if (engine.problem != EngineProblem::None)
    add("clusterkit_engine_problem", "1 for the engine's current problem; absent if there is none.", 1,
        {{"problem", std::string(wordOf(engine.problem))}});
  if (engine.holders)
    add("clusterkit_engine_lease_holders", "Members that hold a lease in the engine.",
        engine.holders->size());
  if (engine.usedBytes != 0)
    add("clusterkit_engine_used_bytes", "Size of all data in the engine.", engine.usedBytes);
  if (engine.quotaBytes != 0)
    add("clusterkit_engine_quota_bytes", "Storage quota of the engine.", engine.quotaBytes);
}

// Counts the partitions that wait for an owner to copy their data.
std::size_t partitionsCopying(const ClusterState& state) {
  if (!isSafe(state)) return state.handoffs.size();
  std::size_t count = 0;
  for (const auto& entry : state.copies) count += entry.value.filling.empty() ? 0 : 1;
  return count;
}

MetricFamily partitionsOwned(const PartitionMap& partitions, MemberId member) {
  double primary = 0, replica = 0;
  for (const PartitionId partition : partitions.ownedBy(member))
    ++(partitions.primaryOf(partition) == member ? primary : replica);
  return {"clusterkit_partitions_owned",
          "Partitions that this node owns.",
          MetricFamily::Type::Gauge,
          {{{{"role", "primary"}}, primary, 0, {}}, {{{"role", "replica"}}, replica, 0, {}}}};
}

void addPartitions(Gauges& gauges, const ClusterState& state, MemberId self) {
  gauges.add("clusterkit_partitions", "Partitions of the cluster.", state.partitions->partitionCount());
  gauges.add("clusterkit_partitions_offline", "Partitions without a live owner.",
             state.health.partitionsOffline);
  gauges.add("clusterkit_partitions_under_replicated",
             "Partitions with fewer live owners than the replication factor.",
             state.health.partitionsUnderReplicated);
  gauges.add("clusterkit_partitions_copying", "Partitions with an owner that has yet to report its copy.",
             static_cast<double>(partitionsCopying(state)));
  gauges.add("clusterkit_partitions_unproven", "Partitions with an active owner that may lack data.",
             static_cast<double>(state.unproven.size()));
  gauges.add("clusterkit_stores_failed",
             "Application stores that are down, cannot write, or hold another cluster's data.",
             static_cast<double>(failedApplications(state).size()));
  gauges.add(partitionsOwned(*state.partitions, self));
}

void addRebalance(Gauges& gauges, const ClusterState& state) {
  const Rebalance none;
  const Rebalance& rebalance = state.rebalance ? *state.rebalance : none;
  gauges.add("clusterkit_rebalance_running", "1 during a rebalance, even if it is paused.",
             state.rebalance ? 1 : 0);
  gauges.add("clusterkit_rebalance_partitions", "Partitions that the current rebalance moves.",
             rebalance.partitionsToMove);
  gauges.add("clusterkit_rebalance_partitions_done",
             "Partitions of the current rebalance that have moved or no longer need to.",
             rebalance.partitionsMoved + rebalance.partitionsDropped);
}

void addQuotas(Gauges& gauges, const ClusterState& state) {
  using Type = MetricFamily::Type;
  MetricFamily used{"clusterkit_quota_used_bytes", "Quota usage by kind of record.", Type::Gauge, {}};
  MetricFamily most{"clusterkit_quota_bytes", "Quota by kind of record.", Type::Gauge, {}};
  for (const Quota& quota : allQuotas(state)) {
    used.samples.push_back({{{"of", std::string(quota.of)}}, static_cast<double>(quota.used), 0, {}});
    most.samples.push_back({{{"of", std::string(quota.of)}}, static_cast<double>(quota.most), 0, {}});
  }
  gauges.add(std::move(used));
  gauges.add(std::move(most));
}

void addCountLimits(Gauges& gauges, const ClusterState& state) {
  using Type = MetricFamily::Type;
  MetricFamily counts{"clusterkit_records", "Number of records by kind.", Type::Gauge, {}};
  MetricFamily limits{"clusterkit_records_limit", "Maximum number of records by kind.", Type::Gauge, {}};
  for (const auto& [of, count, limit] : allCountLimits(state)) {
    counts.samples.push_back({{{"of", std::string(of)}}, static_cast<double>(count), 0, {}});
    limits.samples.push_back({{{"of", std::string(of)}}, static_cast<double>(limit), 0, {}});
  }
  gauges.add(std::move(counts));
  gauges.add(std::move(limits));
}

}  // namespace

std::vector<MetricFamily> clusterMetrics(const ClusterState& state, const NodeView& node,
                                         const Membership& membership) {
  Gauges gauges;
  const bool ready = !whyNotReady(state, livePrimariesOf(state), membership, node);
  gauges.add("clusterkit_ready", "1 while GET /ready returns 200.", ready ? 1 : 0);
  gauges.add("clusterkit_has_leader", "1 while this node knows a leader.", membership.leader ? 1 : 0);
  addNode(gauges, node, !membership.quorumOutside);
  addServing(gauges, state, node);
  if (!membership.quorumOutside) addVoters(gauges, membership);
  if (node.engine) addEngine(gauges, *node.engine);
  gauges.add("clusterkit_map_epoch", "Epoch of the partition map.",
             static_cast<double>(state.mapEpoch().value));
  gauges.add("clusterkit_feature_level", "Feature level of the cluster; rises after an upgrade.",
             state.level);
  gauges.add("clusterkit_nodes", "Nodes of the cluster.", static_cast<double>(state.nodes.size()));
  gauges.add("clusterkit_healthy_nodes", "Nodes that are up.", state.health.healthyNodes);
  if (const auto disks = disksPerWriteNow(state, membership, node))
    gauges.add("clusterkit_disks_per_write", "Number of disks that hold a write when it is acknowledged.",
               static_cast<double>(*disks));
  addPartitions(gauges, state, node.member);
  addRebalance(gauges, state);
  gauges.add("clusterkit_values", "Keys in the key-value store.", static_cast<double>(state.values.size()));
  gauges.add("clusterkit_value_bytes",
             "Bytes of all keys and values, plus 128 per key; more for a key with a TTL.",
             static_cast<double>(state.valueBytes()));
  gauges.add("clusterkit_value_quota_bytes", "Quota of the key-value store (cluster.value_quota).",
             static_cast<double>(state.facts->valueQuotaBytes));
  addQuotas(gauges, state);
  addCountLimits(gauges, state);
  for (MetricFamily& family : groupMetrics(state)) gauges.add(std::move(family));
  return gauges.take();
}

}  // namespace clusterkit::http
