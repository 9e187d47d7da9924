#include "clients/cpp/client/topology.hpp"

#include <algorithm>
#include <charconv>

#include "base/cluster_generation.hpp"
#include "placement/partition_hash.hpp"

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

void takeAddresses(std::map<std::string, ClusterNode>& nodes, const AskNode& ask) {
  for (std::uint64_t offset = 0, total = 1; offset < total;) {
    const JsonBody page(ask("/nodes?limit=1000&offset=" + std::to_string(offset)).body);
    for (const JsonBody& json : page.objects("nodes"))
      if (const auto node = nodes.find(json.requiredText("id")); node != nodes.end())
        node->second.ip = json.requiredText("ip");
    offset = page.number("next_offset").value_or(total);
    total = page.number("total").value_or(0);
  }
}

}  // namespace

JsonBody parsePartitions(const JsonBody& answer) {
  return answer.requiredObject("cluster").requiredObject("partition_map").requiredObject("partitions");
}

Topology parseTopology(const http::ClientAnswer& answer, const AskNode& ask) {
  const JsonBody body(answer.body);
  const JsonBody cluster = body.requiredObject("cluster");
  Topology topology{.cluster = parseClusterId(cluster.requiredText("id")),
                    .index = LogIndex(answer.number(http::kIndexHeader).value_or(0)),
                    .partitions = {},
                    .nodes = {}};
  for (const JsonBody& json : cluster.objects("nodes")) {
    ClusterNode node = parseClusterNode(json);
    topology.nodes.emplace(node.id, std::move(node));
  }
  const auto hasPortOnly = [](const auto& node) { return node.second.ip.starts_with(':'); };
  if (std::any_of(topology.nodes.begin(), topology.nodes.end(), hasPortOnly))
    takeAddresses(topology.nodes, ask);
  const JsonBody partitions = parsePartitions(body);
  for (std::uint32_t number = 0;; ++number) {
    const auto json = partitions.object(toString(PartitionId(number)));
    if (!json) break;
    topology.partitions.push_back({.id = json->requiredText("id"),
                                   .number = number,
                                   .primary = json->text("primary_node").value_or(""),
                                   .replicas = json->texts("replica_nodes"),
                                   .epoch = Epoch(json->number("epoch").value_or(0))});
  }
  if (topology.partitions.empty()) throw JsonError("the response has no partitions");
  return topology;
}

bool isNewer(const Topology& told, const Topology& known) {
  return told.cluster == known.cluster ? told.index > known.index : !supersedes(known.cluster, told.cluster);
}

const Partition& Topology::partitionOf(std::string_view key) const {
  return partitions[partitionOfKey(key, static_cast<std::uint32_t>(partitions.size())).value];
}

}  // namespace clusterkit
