#include "clients/cpp/client/topology.hpp"

#include <algorithm>
#include <charconv>

#include "base/cluster_generation.hpp"
#include "placement/partition_hash.hpp"
#include "placement/partition_id.hpp"

namespace clusterkit {
namespace {

ClusterNode parseClusterNode(const JsonBody& json) {
  ClusterNode node;
  node.id = json.requiredText("id");
  node.name = json.text("name").value_or("");
  node.ip = json.requiredText("ip");
  node.status = json.requiredText("status");
  node.zone = json.text("zone").value_or("");
  node.weight = static_cast<std::uint32_t>(json.number("weight").value_or(1));
  node.incarnation = json.number("incarnation").value_or(1);
  if (const auto services = json.object("services")) node.services = services->textMap();
  return node;
}

ClusterId parseClusterId(const std::string& text) {
  std::uint64_t id = 0;
  const char* const end = text.data() + text.size();
  if (std::from_chars(text.data(), end, id, 16).ptr != end)
    throw JsonError("'" + text + "' is not a cluster id");
  return ClusterId(id);
}

void takeAddresses(NodesById& nodes, const AskNode& ask) {
  for (std::uint64_t offset = 0, total = 1; offset < total;) {
    const JsonBody page(ask("/nodes?limit=1000&offset=" + std::to_string(offset)).body);
    for (const JsonBody& json : page.objects("nodes"))
      if (const auto node = nodes.find(json.requiredText("id")); node != nodes.end())
        node->second.ip = json.requiredText("ip");
    offset = page.number("next_offset").value_or(total);
    total = page.number("total").value_or(0);
  }
}

std::shared_ptr<const NodesById> parseNodesById(const JsonBody& cluster, const AskNode& ask) {
  NodesById nodes;
  for (const JsonBody& json : cluster.objects("nodes"))
    nodes.emplace(json.requiredText("id"), parseClusterNode(json));
  const auto hasPortOnly = [](const auto& node) { return node.second.ip.starts_with(':'); };
  if (std::any_of(nodes.begin(), nodes.end(), hasPortOnly)) takeAddresses(nodes, ask);
  return std::make_shared<const NodesById>(std::move(nodes));
}

}  // namespace

MapUpdate parseMapUpdate(const http::ClientAnswer& response, const JsonBody& body, std::size_t knownCount,
                         const AskNode& ask) {
  const JsonBody cluster = body.requiredObject("cluster");
  MapUpdate update;
  update.cluster = parseClusterId(cluster.requiredText("id"));
  update.index = LogIndex(response.number(http::kIndexHeader).value_or(0));
  update.cursor = body.requiredText("cursor");
  update.full = body.flag("full").value_or(true);
  if (update.full || cluster.has("nodes")) update.nodes = parseNodesById(cluster, ask);
  const JsonBody partitions = cluster.requiredObject("partition_map").requiredObject("partitions");
  const std::vector<std::string> names = partitions.names();
  const std::size_t count = update.full ? names.size() : knownCount;
  if (count == 0) throw JsonError("the response has no partitions");
  for (const std::string& name : names) {
    const auto id = parsePartitionId(name);
    if (!id || id->value >= count ||
        !update.partitions.emplace(id->value, partitions.requiredObject(name)).second)
      throw JsonError("'" + name + "' is not one of " + std::to_string(count) + " partitions");
  }
  return update;
}

Topology Topology::with(const MapUpdate& update) const {
  SharedArray<Partition>::Changes changes;
  for (const auto& [number, json] : update.partitions)
    changes[number] = {.id = json.requiredText("id"),
                       .number = number,
                       .primary = json.text("primary_node").value_or(""),
                       .replicas = json.texts("replica_nodes"),
                       .epoch = Epoch(json.number("epoch").value_or(0))};
  if (update.full)
    return {update.cluster, update.index, SharedArray<Partition>().with(std::move(changes)), update.nodes};
  return {cluster, std::max(index, update.index), partitions.with(std::move(changes)),
          update.nodes ? update.nodes : nodes};
}

bool isNewer(const Topology& received, const Topology& known) {
  return received.cluster == known.cluster ? received.index >= known.index
                                           : !supersedes(known.cluster, received.cluster);
}

const Partition& Topology::partitionOf(std::string_view key) const {
  return partitions[partitionOfKey(key, static_cast<std::uint32_t>(partitions.size())).value];
}

}  // namespace clusterkit
