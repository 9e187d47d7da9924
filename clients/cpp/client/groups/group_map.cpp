#include "clients/cpp/client/groups/group_map.hpp"

#include <utility>

#include "base/cluster_generation.hpp"
#include "base/json_body.hpp"
#include "base/text.hpp"
#include "placement/partition_hash.hpp"

namespace clusterkit {

GroupMap parseGroupMap(const http::ClientAnswer& response) {
  const JsonBody body(response.body);
  GroupMap map;
  map.cursor = body.requiredText("cursor");
  const auto cluster = parseHex64(body.requiredText("cluster_id"));
  if (!cluster) throw JsonError("the response names no cluster");
  map.cluster = ClusterId(*cluster);
  map.full = body.flag("full").value_or(true);
  map.removedPartitions = body.texts("removed_partitions");
  map.removedWorkers = body.texts("removed_workers");
  map.version = body.requiredNumber("version");
  if (body.requiredText("kind") != "tasks")
    map.numbered = static_cast<std::uint32_t>(body.requiredNumber("partition_count"));
  for (const JsonBody& json : body.objects("workers")) {
    const std::string id = json.requiredText("id");
    map.workers[id] = {{}, {}, id, json.text("address").value_or(""), json.text("zone").value_or("")};
  }
  for (const JsonBody& json : body.objects("partitions")) {
    const std::string name = json.requiredText("partition"), state = json.requiredText("state");
    if (json.flag("removed") == true)
      map.removedPartitions.push_back(name);
    else if (state == "held" || state == "releasing")
      map.owners[name] =
          GroupOwner{name, Epoch(json.requiredNumber("epoch")), json.requiredText("worker"), {}, {}};
    else
      map.owners[name] = std::nullopt;
  }
  return map;
}

void GroupMap::apply(GroupMap& update) {
  if (update.full) return std::swap(*this, update);
  version = update.version;
  numbered = update.numbered;
  cursor = update.cursor;
  for (const std::string& name : update.removedPartitions) owners.erase(name);
  for (const std::string& id : update.removedWorkers) workers.erase(id);
  for (auto& [name, held] : update.owners) owners[name] = std::move(held);
  for (auto& [id, worker] : update.workers) workers[id] = std::move(worker);
}

std::optional<std::string> GroupMap::partitionOf(std::string_view key) const {
  std::string name = numbered != 0 ? toString(partitionOfKey(key, numbered)) : std::string(key);
  return owners.contains(name) ? std::optional(std::move(name)) : std::nullopt;
}

std::optional<GroupOwner> GroupMap::owner(std::string_view key) const {
  const auto found = numbered != 0 ? owners.find(toString(partitionOfKey(key, numbered))) : owners.find(key);
  if (found == owners.end() || !found->second) return std::nullopt;
  GroupOwner held = *found->second;
  if (const auto worker = workers.find(held.worker); worker != workers.end()) {
    held.address = worker->second.address;
    held.zone = worker->second.zone;
  }
  return held;
}

bool GroupMap::isOlderThan(const GroupMap& known) const {
  return cluster == known.cluster ? version < known.version : supersedes(known.cluster, cluster);
}

}  // namespace clusterkit
