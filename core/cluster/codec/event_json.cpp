#include "cluster/codec/event_json.hpp"

#include <algorithm>
#include <chrono>
#include <cstdio>

#include "base/units.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit {
namespace {

void addIds(JsonText& out, std::string_view name, const std::vector<NodeId>& ids) {
  out.key(name).beginArray();
  for (const NodeId& id : ids) out.string(id);
  out.endArray();
}

void addPartitions(JsonText& out, std::string_view name, const std::vector<PartitionId>& partitions) {
  out.key(name).beginArray();
  for (const PartitionId partition : partitions) out.string(toString(partition));
  out.endArray();
}

// Writes the fields of each event in the order of the table in semantics.md; further fields follow.
class Fields {
 public:
  explicit Fields(JsonText& out) : out_(out) {}

  void operator()(const NodeJoin& e) {
    writeNode(out_.key("node"), *e.node);
    out_.field("cluster_size", e.clusterSize).flag("is_bootstrap", e.kind == NodeJoin::Kind::Bootstrap);
  }

  void operator()(const NodeRejoin& e) {
    writeNode(out_.key("node"), *e.node);
    out_.key("offline_duration_ms").integer(e.offlineDuration.count());
    out_.field("last_seen_at", rfc3339(e.lastSeenAt));
    addPartitions(out_, "partitions_before_leave", e.partitionsBeforeLeave);
    if (e.cleanStop) out_.flag("clean_stop", true);
  }

  void operator()(const NodeLeave& e) {
    writeNode(out_.key("node"), *e.node);
    out_.field("reason", toString(e.reason));
    addPartitions(out_, "partitions_owned", e.partitionsOwned);
    addPartitions(out_, "partitions_replica", e.partitionsReplica);
    if (e.node->stopping) out_.flag("clean_stop", true);
  }

  void operator()(const RebalanceStart& e) {
    out_.field("trigger", toString(e.trigger)).field("trigger_node_id", e.triggerNode);
    out_.field("partitions_to_move", e.partitionsToMove);
    addIds(out_, "nodes_affected", e.nodesAffected);
    out_.field("plan", e.plan.value);
  }

  void operator()(const PartitionChange& e) {
    out_.field("partition_id", toString(e.partition));
    addIds(out_, "copy_from_nodes", e.copyFromNodes);
    out_.field("copy_to_node", e.copyToNode).field("change_reason", toString(e.reason));
    out_.field("old_primary", e.oldPrimary).field("new_primary", e.newPrimary);
    out_.field("partition_epoch", e.partitionEpoch.value);
    if (e.addresses.empty()) return;
    out_.key("copy_from").beginArray();
    for (std::size_t i = 0; i < e.copyFromNodes.size(); ++i) address(e.addresses[i]);
    out_.endArray();
    if (e.copyToNode.empty()) return;
    out_.key("copy_to");
    address(e.addresses.back());
  }

  void operator()(const RebalanceComplete& e) {
    (*this)(e.start);
    out_.key("duration_ms").integer(e.duration.count());
    out_.field("outcome", toString(e.outcome));
  }

  void operator()(const ClusterHealthChange& e) {
    out_.field("healthy_nodes", e.healthyNodes);
    out_.field("unhealthy_nodes", e.unhealthyNodeIds.size());
    out_.field("total_nodes", e.totalNodes).field("status", toString(e.status));
    addIds(out_, "unhealthy_node_ids", e.unhealthyNodeIds);
    out_.field("partitions_offline", e.partitionsOffline);
    out_.field("partitions_under_replicated", e.partitionsUnderReplicated);
  }

  void operator()(const PartitionReleased& e) { atNode(e); }
  void operator()(const PartitionReady& e) { atNode(e); }

  void operator()(const ServiceChange& e) {
    const ServiceSpec& spec = e.spec;
    out_.field("service", spec.service).field("service_id", spec.id).field("node", e.node);
    out_.field("change", toString(e.kind)).flag("passing", e.passing == Passing::Yes);
    out_.field("address", spec.address).field("port", spec.port);
    out_.key("tags").beginArray();
    for (const auto& tag : spec.tags) out_.string(tag);
    out_.endArray().key("meta").beginObject();
    for (const auto& [key, value] : spec.meta) out_.field(key, value);
    out_.endObject().field("status", toString(e.status()));
    if (!e.previousNode.empty()) out_.field("previous_node", e.previousNode);
  }

  void operator()(const ValueChange& e) {
    out_.field("key", e.key).field("change", toString(e.kind));
    out_.field("version", e.version).field("size", e.size);
    if (e.expired) out_.flag("expired", true);
  }

  void operator()(const LeaderChange& e) {
    out_.field("leader_id", e.leader).field("previous_leader_id", e.previousLeader);
    out_.field("term", e.term.value);
  }

  void operator()(const AdminAction& e) {
    out_.field("action", e.action).field("subject", e.subject).key("changed").beginObject();
    for (const AdminAction::Change& change : e.changed)
      out_.key(change.what).beginObject().field("from", change.from).field("to", change.to).endObject();
    out_.endObject();
  }

  void operator()(const SessionChange& e) {
    using Kind = SessionChange::Kind;
    out_.field("session", e.session).field("name", e.name).field("change", toString(e.kind));
    if (e.kind == Kind::Ended) out_.field("reason", e.reason);
    if (e.kind != Kind::Acquired && e.kind != Kind::Released) return;
    out_.field("key", e.key).field("lock_index", e.lock.value);
    if (e.space != LockSpace::Values) out_.field("space", toString(e.space));
    if (e.kind == Kind::Released) out_.field("lock_delay", formatDuration(e.lockDelay));
  }

  void operator()(const GroupChange& e) {
    out_.field("group", e.group).field("change", toString(e.kind));
    if (!e.worker.empty()) out_.field("worker", e.worker).field("run", e.run);
    if (!e.reason.empty()) out_.field("reason", e.reason);
    if (e.failures > 0) out_.field("partition", e.partition).field("failures", e.failures);
    out_.field("grants_changed", e.grantsChanged);
    if (e.grants.size() != e.grantsChanged) return;
    out_.key("grants").beginArray();
    for (const GroupChange::Grant& grant : e.grants) {
      out_.beginObject().field("partition", grant.partition).field("state", toString(grant.state));
      out_.field("worker", grant.worker).field("epoch", grant.epoch.value).endObject();
    }
    out_.endArray();
  }

  void operator()(const Gap& e) { out_.field("from_seq", e.from.value).field("to_seq", e.to.value); }

 private:
  template <class Event>
  void atNode(const Event& e) {
    out_.field("partition_id", toString(e.partition)).field("node", e.node);
    out_.field("partition_epoch", e.partitionEpoch.value);
  }

  void address(const NodeAddress& node) {
    out_.beginObject().field("id", node.id).field("ip", node.ip).key("services").beginObject();
    for (const auto& [service, where] : node.services) out_.field(service, where);
    out_.endObject().endObject();
  }

  JsonText& out_;
};

}  // namespace

std::string eventJson(const ClusterEvent& event) {
  JsonText out;
  out.beginObject();
  out.field("seq", event.seq.value).field("type", eventType(event.body)).field("id", eventIdText(event.id));
  out.field("index", event.index.value).field("epoch", event.epoch.value);
  out.field("timestamp", rfc3339(event.stamp));
  if (!event.by.empty()) out.field("by", event.by);
  std::visit(Fields(out), event.body);
  out.endObject();
  return out.take();
}

void writeNode(JsonText& out, const NodeRecord& node, std::string_view role) {
  const NodeSpec& spec = node.spec;
  out.beginObject();
  out.field("id", spec.id).field("ip", spec.httpAddress).field("name", spec.name);
  out.field("status", toString(node.status));
  if (!spec.services.empty() || !node.registeredService.empty()) {
    out.key("services").beginObject();
    for (const auto& [service, address] : addressOf(node).services) out.field(service, address);
    out.endObject();
  }
  out.field("zone", spec.zone).field("weight", spec.weight);
  if (!role.empty()) out.field("role", role);
  if (node.nonVoter) out.flag("voter", false);
  out.field("incarnation", node.incarnation).field("last_seen_at", rfc3339(node.lastSeenAt));
  if (node.application != ApplicationStatus::None) out.field("application", toString(node.application));
  if (lacksDataHook(node)) out.flag("no_data_hook", true);
  if (!node.announcedService.empty()) out.field("announced_service", node.announcedService);
  if (node.serverData == ServerData::Unknown) out.flag("unknown_data", true);
  for (const StartMarker& marker : node.startMarkers)
    if (marker.service == node.announcedService && marker.verdict == StartVerdict::NoMarker)
      out.flag("marker_missing", true);
  out.endObject();
}

std::string rfc3339(WallTime time) {
  using namespace std::chrono;
  time = std::max(time, WallTime{});
  const auto day = floor<days>(time);
  const year_month_day date(day);
  const hh_mm_ss clock(duration_cast<nanoseconds>(time - day));
  char text[48];
  const int length = std::snprintf(
      text, sizeof text, "%04d-%02u-%02uT%02d:%02d:%02d.%09lldZ", static_cast<int>(date.year()),
      static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
      static_cast<int>(clock.hours().count()), static_cast<int>(clock.minutes().count()),
      static_cast<int>(clock.seconds().count()), static_cast<long long>(clock.subseconds().count()));
  return std::string(text, static_cast<std::size_t>(length));
}

std::string rfc3339Seconds(WallTime time) { return rfc3339(time).substr(0, 19) + "Z"; }

std::string eventIdText(const EventId& id) {
  static constexpr char kHex[] = "0123456789abcdef";
  std::string text;
  for (const std::uint8_t byte : id) {
    text += kHex[byte >> 4];
    text += kHex[byte & 15];
  }
  return text;
}

}  // namespace clusterkit
