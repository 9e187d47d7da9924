#include "api/groups/group_json.hpp"

#include <array>
#include <charconv>
#include <map>

#include "api/common/api_answers.hpp"
#include "base/api_states.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "placement/partition_hash.hpp"

namespace clusterkit::http {
namespace {

std::string_view stateOf(const Group& group) {
  if (group.deleting) return toString(GroupStatus::Deleting);
  if (group.paused) return toString(GroupStatus::Paused);
  return toString(group.waits ? GroupStatus::Waiting : GroupStatus::Active);
}

// Leaves the object open.
void beginWorker(JsonText& json, const WorkerRecord& worker) {
  json.beginObject().field("id", worker.id).field("address", worker.address).field("zone", worker.zone);
}

void writeWorker(JsonText& json, const ClusterState& state, const WorkerRecord& worker) {
  std::uint64_t held = 0;
  state.forEachPartitionOf(worker, [&held](const GroupPartition& one) { held += one.isGranted() ? 1 : 0; });
  beginWorker(json, worker);
  json.field("run", worker.run).field("status", toString(worker.status)).flag("drained", worker.drained);
  if (worker.unconfirmed || worker.countUnknown) json.flag("unconfirmed", true);
  if (worker.maxPartitions != 0) json.field("max_partitions", worker.maxPartitions);
  if (!worker.heldBack.empty()) json.field("held_back", worker.heldBack);
  json.field("weight", worker.weight)
      .field("ttl", formatDuration(worker.ttl))
      .field("grants", held)
      .endObject();
}

void writePartition(JsonText& json, const GroupPartition& partition) {
  json.beginObject().field("partition", partition.name).field("state", toString(partition.state));
  json.field("worker", partition.worker).field("epoch", partition.epoch.value);
  if (!partition.next.empty()) json.field("next_worker", partition.next);
  if (!partition.pinnedTo.empty()) json.field("pinned_to", partition.pinnedTo);
  if (partition.removed) json.flag("removed", true);
  if (const auto& failure = partition.failure) {
    json.flag("failing", partition.isFailing()).key("failure").beginObject().field("count", failure->count);
    json.field("worker", failure->worker).field("reason", failure->reason);
    json.field("retry_after", formatDuration(failure->retryAfter)).endObject();
  }
  json.endObject();
}

void writeLoad(JsonText& json, double load) {
  constexpr int kDigits = 6;
  std::array<char, 32> text{};
  const auto end =
      std::to_chars(text.data(), text.data() + text.size(), load, std::chars_format::general, kDigits);
  json.raw(std::string_view(text.data(), end.ptr));
}

}  // namespace

const Group& requireGroup(const ClusterState& state, const std::string& name) {
  requireCluster(state);
  const Group* group = state.groups.find(name);
  if (group == nullptr)
    throw RequestError(ErrorCode::notFound, "there is no group " + inQuotes(name), Applied::no);
  return *group;
}

void beginGroup(JsonText& json, const Group& group) {
  const GroupSettings& settings = group.settings;
  json.beginObject()
      .field("name", group.name)
      .field("kind", toString(group.kind))
      .field("state", stateOf(group));
  json.field("version", group.version.value).field("partition_count", group.partitions);
  if (group.splitting) json.field("splitting_from", group.formerCount);
  json.field("worker_count", group.workers).field("without_worker", group.withoutWorker());
  json.field("reserved", group.reserved).field("releasing", group.releasing).flag("by_load", group.byLoad);
  json.field("grace", formatDuration(settings.grace)).field("delay", formatDuration(settings.delay));
  json.field("max_ttl", formatDuration(settings.maxTtl));
  json.field("release_timeout", formatDuration(settings.releaseTimeout))
      .field("tolerance", settings.tolerance);
  if (settings.allowEmpty) json.flag("allow_empty", true);
  if (group.failing > 0) json.field("failing", group.failing);
  if (group.heldBack > 0) json.field("held_back", group.heldBack);
}

void beginGroupMap(JsonText& json, const ClusterState& state, const Group& group) {
  beginGroup(json, group);
  if (!group.drainedIds.empty()) {
    json.key("drained_ids").beginArray();
    for (const std::string& id : group.drainedIds) json.string(id);
    json.endArray();
  }
  json.key("workers").beginArray();
  state.forEachWorker(group.name, [&](const WorkerRecord& worker) { writeWorker(json, state, worker); });
  json.endArray().key("partitions").beginArray();
  state.forEachPartition(group.name,
                         [&](const GroupPartition& partition) { writePartition(json, partition); });
  json.endArray();
}

std::string groupMapJson(const ClusterState& state, const Group& group) {
  JsonText json;
  beginGroupMap(json, state, group);
  return json.endObject().take();
}

void beginGroupChanges(JsonText& json, const ClusterState& state, const Group& group,
                       const std::vector<GroupItem>& items) {
  beginGroup(json, group);
  for (const GroupItemKind kind : {GroupItemKind::Worker, GroupItemKind::Partition}) {
    const bool ofWorkers = kind == GroupItemKind::Worker;
    std::vector<std::string_view> removed;
    json.key(ofWorkers ? "workers" : "partitions").beginArray();
    for (const auto& [itemKind, name] : items) {
      if (itemKind != kind) continue;
      const WorkerRecord* worker = ofWorkers ? state.findWorker(group.name, name) : nullptr;
      const GroupPartition* partition = ofWorkers ? nullptr : state.findPartition(group.name, name);
      if (worker != nullptr)
        writeWorker(json, state, *worker);
      else if (partition != nullptr)
        writePartition(json, *partition);
      else
        removed.push_back(name);
    }
    json.endArray().key(ofWorkers ? "removed_workers" : "removed_partitions").beginArray();
    for (const std::string_view name : removed) json.string(name);
    json.endArray();
  }
}

std::string grantsJson(const ClusterState& state, const WorkerRecord& worker) {
  JsonText json;
  json.beginObject().field("version", worker.version.value);
  json.key("lease_ms").integer(std::chrono::floor<std::chrono::milliseconds>(worker.ttl).count());
  if (const Group& group = *state.groups.find(worker.group); group.kind == GroupKind::Numbered)
    json.field("partition_count", group.partitions);
  json.field("feature_level", state.level).key("grants").beginArray();
  state.forEachPartitionOf(worker, [&json](const GroupPartition& one) {
    if (!one.isGranted()) return;
    json.beginObject().field("partition", one.name).field("epoch", one.epoch.value);
    if (one.state == GrantState::Releasing) json.flag("release", true);
    json.endObject();
  });
  return json.endArray().endObject().take();
}

std::string groupLookupJson(const ClusterState& state, const Group& group,
                            const std::vector<std::string>& keys) {
  JsonText json;
  json.beginObject()
      .field("group", group.name)
      .field("version", group.version.value)
      .key("keys")
      .beginArray();
  for (const std::string& key : keys) {
    const GroupPartition* partition = state.partitionFor(group, key);
    if (partition == nullptr)
      throw RequestError(ErrorCode::notFound,
                         "group " + inQuotes(group.name) + " has no task " + inQuotes(key));
    json.beginObject().field("key", key);
    if (group.kind == GroupKind::Numbered) json.field("hash", partitionHash(key));
    json.field("partition", partition->name).field("state", toString(partition->state));
    json.field("epoch", partition->epoch.value).key("worker");
    if (partition->isGranted()) {
      beginWorker(json, *state.findWorker(group.name, partition->worker));
      json.endObject();
    } else {
      json.null();
    }
    json.endObject();
  }
  return json.endArray().endObject().take();
}

std::string groupLoadsJson(const ClusterState& state, const Group& group,
                           const std::vector<PartitionLoad>& loads) {
  std::map<std::string_view, double> ofWorkers;
  JsonText json;
  json.beginObject().field("name", group.name).key("partitions").beginObject();
  for (const PartitionLoad& one : loads) {
    writeLoad(json.key(one.partition), one.load());
    const GroupPartition* partition = state.findPartition(group.name, one.partition);
    if (partition != nullptr && partition->isGranted()) ofWorkers[partition->worker] += one.load();
  }
  json.endObject().key("workers").beginObject();
  for (const auto& [worker, load] : ofWorkers) writeLoad(json.key(worker), load);
  return json.endObject().endObject().take();
}

}  // namespace clusterkit::http
