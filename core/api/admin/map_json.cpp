#include "api/admin/map_json.hpp"

#include <algorithm>
#include <map>

#include "api/common/topology_view.hpp"
#include "base/text.hpp"

namespace clusterkit::http {
namespace {

// The node with an `ip` that names no host.
std::string withoutHost(const NodeRecord& node, const Membership& membership) {
  NodeRecord shown = node;
  shown.spec.httpAddress.erase(0, shown.spec.httpAddress.rfind(':'));
  return nodeJson(shown, membership);
}

// Writes the fields of GET /cluster with these partitions, and leaves the object open. Without `membership`,
// the nodes and the stores are left out.
void beginCluster(JsonText& json, const ClusterState& state, const Membership* membership, IpFormat ipFormat,
                  const std::vector<PartitionId>& partitions, Replicas replicas = Replicas::Listed) {
  const ClusterFacts& facts = *state.facts;
  json.beginObject()
      .key("cluster")
      .beginObject()
      .field("id", hex64(facts.id.value))
      .field("name", facts.name);
  if (membership != nullptr) {
    json.key("nodes").beginArray();
    for (const auto& entry : state.nodes)
      json.raw(ipFormat == IpFormat::Port ? withoutHost(*entry.value, *membership)
                                          : nodeJson(*entry.value, *membership));
    json.endArray();
  }
  json.key("partition_map").beginObject().key("partitions").beginObject();
  for (const PartitionId partition : partitions)
    json.key(toString(partition)).raw(partitionJson(state, partition, replicas));
  json.endObject().endObject();
  json.key("config")
      .beginObject()
      .field("cluster_name", facts.name)
      .field("partition_count", facts.partitionCount);
  json.field("replication_factor", facts.replicationFactor).endObject().endObject();
  json.key("hash_config").beginObject().field("algorithm", "md5").field("encoding", "big_endian_uint32");
  json.field("modulo", facts.partitionCount).field("format", "partition-%d").endObject();
  if (membership != nullptr && tracksStores(state)) writeStores(json, state);
}

std::string statsJson(const ClusterState& state) {
  std::map<std::string_view, std::uint64_t> primaries, replicas;
  for (const auto& entry : state.nodes) primaries[entry.key] = replicas[entry.key] = 0;
  for (std::uint32_t p = 0; p < state.partitions->partitionCount(); ++p) {
    const auto owners = state.partitions->ownersOf(PartitionId(p));
    for (std::size_t i = 0; i < owners.size(); ++i)
      ++(i == 0 ? primaries : replicas)[state.nodeIdOf(owners[i])];
  }
  JsonText json;
  json.beginObject().field("total_partitions", state.partitions->partitionCount());
  for (const auto& [name, counts] :
       {std::pair("partitions_per_node", &primaries), std::pair("replicas_per_node", &replicas)}) {
    json.key(name).beginObject();
    for (const auto& [node, count] : *counts) json.field(node, count);
    json.endObject();
  }
  json.endObject();
  return json.take();
}

}  // namespace

std::string mapDocumentJson(MapDocument document, const ClusterState& state, const Membership& membership,
                            IpFormat ipFormat) {
  if (document == MapDocument::Stats) return statsJson(state);
  std::vector<PartitionId> all(state.partitions->partitionCount());
  for (std::uint32_t p = 0; p < all.size(); ++p) all[p] = PartitionId(p);
  JsonText json;
  if (document == MapDocument::Partitions) {
    json.beginObject().key("partitions").beginArray();
    for (const PartitionId partition : all) json.raw(partitionJson(state, partition));
    return json.endArray().field("count", all.size()).endObject().take();
  }
  beginCluster(json, state, &membership, ipFormat, all,
               document == MapDocument::Cluster ? Replicas::AlsoReturning : Replicas::Listed);
  if (document == MapDocument::Map)
    json.field("cursor", mapCursorOf(state, membership).text()).flag("full", true);
  return json.endObject().take();
}

LogIndex mapIndexOf(const ClusterState& state) {
  return std::max(state.topologyIndex, state.mapChanges.newest());
}

MapCursor mapCursorOf(const ClusterState& state, const Membership& membership) {
  std::uint64_t nodes =
      mixBits(mixBits(mixBits(state.nodes.hash()) ^ state.stores.hash()) ^ membership.leader.value);
  for (const Member& member : membership.members)
    nodes += mixBits(mixBits(member.peer.member.value) + (member.kind == MemberKind::Voter ? 1U : 0U));
  return {state.facts->id, mapIndexOf(state), nodes};
}

bool knowsChangesSince(const ClusterState& state, const MapCursor& since) {
  return since.cluster == state.facts->id && state.mapChanges.reaches(since.index);
}

std::string mapChangesJson(const ClusterState& state, const Membership& membership, IpFormat ipFormat,
                           const MapCursor& since) {
  const MapCursor next = since.isAheadOf(state) ? since : mapCursorOf(state, membership);
  JsonText json;
  beginCluster(json, state, next.nodes != since.nodes ? &membership : nullptr, ipFormat,
               state.mapChanges.since(since.index));
  return json.field("cursor", next.text()).flag("full", false).endObject().take();
}

}  // namespace clusterkit::http
