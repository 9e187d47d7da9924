#include "clients/cpp/sharding/cluster_map.hpp"

#include <stdexcept>

#include "base/json_body.hpp"
#include "base/text.hpp"
#include "clients/cpp/client/topology.hpp"
#include "http/client/error_response.hpp"

namespace clusterkit {
namespace {

// An unknown state, from a later version, is treated as if the cluster did not know the store.
StoreStanding parseStanding(const JsonBody& json) {
  return {parseStoreState(json.requiredText("state")).value_or(StoreState::Awaited),
          parseHex64(json.text("run").value_or("")).value_or(0), LogIndex(json.number("start").value_or(0)),
          json.text("problem").value_or("")};
}

}  // namespace

MemberId ClusterMapReader::memberOf(const std::string& nodeId) {
  return members_.try_emplace(nodeId, MemberId(members_.size() + 1)).first->second;
}

ClusterMap ClusterMapReader::read(const http::ClientAnswer& answer, http::HttpClient& client) {
  if (const auto refusal = http::parseErrorResponse(answer)) throw std::runtime_error(refusal->message);
  if (answer.status != 200) throw std::runtime_error("the node is not part of a cluster yet");
  ClusterMap map;
  try {
    map.ownership.epoch = Epoch(answer.number(http::kEpochHeader).value_or(0));
    const JsonBody body(answer.body);
    const Topology told =
        parseTopology(answer, [&](const std::string& target) { return client.get(target); });
    map.ownership.cluster = told.cluster;
    map.ownership.index = told.index;
    for (const auto& [id, node] : told.nodes) {
      map.nodes.emplace(memberOf(id), node);
      map.ownership.nodes.emplace(memberOf(id), id);
    }
    map.ownership.tracksStores = body.has("stores");
    for (const JsonBody& store : body.objects("stores"))
      map.ownership.stores[memberOf(store.requiredText("node"))] = parseStanding(store);
    const JsonBody partitions = parsePartitions(body);
    for (const Partition& known : told.partitions)
      if (const auto json = partitions.object(known.id))
        map.ownership.partitions.push_back(ownershipOf(known, *json));
  } catch (const JsonError& error) {
    throw std::runtime_error(std::string("the node's response is not a cluster map: ") + error.what());
  }
  return map;
}

PartitionOwnership ClusterMapReader::ownershipOf(const Partition& known, const JsonBody& json) {
  if (!json.has("whole"))
    throw std::runtime_error(
        "the cluster has no `handoff = safe`: clusterkit rebalance settings handoff=safe");
  PartitionOwnership partition;
  partition.epoch = known.epoch;
  if (!known.primary.empty()) partition.owners.push_back(memberOf(known.primary));
  for (const std::string& replica : known.replicas) partition.owners.push_back(memberOf(replica));
  if (!known.primary.empty() && !json.has("waits_for")) partition.primary = partition.owners.front();
  for (const std::string& node : json.texts("whole")) partition.whole.push_back(memberOf(node));
  for (const JsonBody& copier : json.objects("filling"))
    partition.filling.push_back(
        {memberOf(copier.requiredText("node")), LogIndex(copier.number("handoff").value_or(0))});
  for (const std::string& node : json.texts("out_of_sync")) partition.outOfSync.push_back(memberOf(node));
  for (const std::string& node : json.texts("merge_from")) partition.mergeFrom.push_back(memberOf(node));
  partition.waitsFor = json.texts("waits_for");
  return partition;
}

}  // namespace clusterkit
