#include "clients/cpp/client/groups/group_map.hpp"

#include <utility>

#include "base/cluster_generation.hpp"
#include "base/json_body.hpp"
#include "base/text.hpp"
#include "placement/partition_hash.hpp"

namespace clusterkit {
namespace {

// The ETag is "CLUSTER-VERSION". A proxy may put W/ before it.
ClusterId clusterInEtag(std::string_view etag) {
  etag.remove_prefix(etag.find('"') + 1);
  if (const auto id = parseHex64(etag.substr(0, etag.find('-')))) return ClusterId(*id);
  throw JsonError("the ETag names no cluster");
}

}  // namespace

GroupMap parseGroupMap(const http::ClientAnswer& answer) {
  const JsonBody body(answer.body);
  GroupMap map;
  if (const std::string* etag = answer.headers.find("ETag")) map.etag = *etag;
  map.cluster = clusterInEtag(map.etag);
  map.version = body.requiredNumber("version");
  if (body.requiredText("kind") != "tasks")
    map.numbered = static_cast<std::uint32_t>(body.requiredNumber("partition_count"));
  std::map<std::string, GroupOwner> workers;
  for (const JsonBody& json : body.objects("workers")) {
    const std::string id = json.requiredText("id");
    workers[id] = {{}, {}, id, json.text("address").value_or(""), json.text("zone").value_or("")};
  }
  for (const JsonBody& json : body.objects("partitions")) {
    if (json.flag("removed") == true) continue;
    const std::string name = json.requiredText("partition"), state = json.requiredText("state");
    std::optional<GroupOwner>& held = map.owners[name];
    if (state != "held" && state != "releasing") continue;
    GroupOwner owner = workers[json.requiredText("worker")];
    owner.partition = name;
    owner.epoch = Epoch(json.requiredNumber("epoch"));
    held = std::move(owner);
  }
  return map;
}

std::optional<std::string> GroupMap::partitionOf(std::string_view key) const {
  std::string name = numbered != 0 ? toString(partitionOfKey(key, numbered)) : std::string(key);
  return owners.contains(name) ? std::optional(std::move(name)) : std::nullopt;
}

std::optional<GroupOwner> GroupMap::owner(std::string_view key) const {
  const auto found = numbered != 0 ? owners.find(toString(partitionOfKey(key, numbered))) : owners.find(key);
  return found != owners.end() ? found->second : std::nullopt;
}

bool GroupMap::isOlderThan(const GroupMap& known) const {
  return cluster == known.cluster ? version < known.version : supersedes(known.cluster, cluster);
}

}  // namespace clusterkit
