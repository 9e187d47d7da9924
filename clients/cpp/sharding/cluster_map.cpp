#include "clients/cpp/sharding/cluster_map.hpp"

#include <stdexcept>

#include "base/json_body.hpp"
#include "base/text.hpp"
#include "clients/cpp/client/topology.hpp"
#include "http/client/error_response.hpp"

namespace clusterkit {
namespace {

// An unknown state, from a later version, is treated as if the cluster did not know the store.
StoreStatus parseStoreStatus(const JsonBody& json) {
  return {parseStoreState(json.requiredText("state")).value_or(StoreState::Awaited),
          parseHex64(json.text("run").value_or("")).value_or(0), LogIndex(json.number("start").value_or(0)),
          json.text("problem").value_or("")};
}

}  // namespace

MemberId ClusterMapReader::memberOf(const std::string& nodeId) {
  return members_.try_emplace(nodeId, MemberId(members_.size() + 1)).first->second;
}

std::optional<ClusterNode> ClusterMap::nodeOf(MemberId member) const {
  const NodeId id = ownership.idOf(member);
  return id.empty() ? std::nullopt : std::optional(nodes->at(id));
}

bool ClusterMapReader::refresh(http::HttpClient& client) {
  return apply(client.get(mapChangesTarget(cursor_)), client);
}

bool ClusterMapReader::apply(const http::ClientAnswer& response, http::HttpClient& client) try {
  if (const auto refusal = http::parseErrorResponse(response)) throw std::runtime_error(refusal->message);
  if (response.status != 200) throw std::runtime_error("the node is not part of a cluster yet");
  const JsonBody body(response.body);
  const MapUpdate update = parseMapUpdate(response, body, map_.ownership.partitions.size(),
                                          [&](const std::string& target) { return client.get(target); });
  if (!update.full && update.cursor == cursor_) return false;
  ClusterMap next = update.full ? ClusterMap() : map_;
  next.ownership.epoch = Epoch(response.number(http::kEpochHeader).value_or(0));
  next.ownership.cluster = update.cluster;
  next.ownership.index = update.index;
  if (update.nodes) takeNodes(next, update, body);
  SharedArray<PartitionOwnership>::Changes changes;
  for (const auto& [number, json] : update.partitions) changes[number] = ownershipOf(json);
  next.ownership.partitions = next.ownership.partitions.with(std::move(changes));
  map_ = std::move(next);
  cursor_ = update.cursor;
  return true;
} catch (const JsonError& error) {
  throw std::runtime_error(std::string("the node's response is not a cluster map: ") + error.what());
}

// A response that lists the nodes also lists the stores.
void ClusterMapReader::takeNodes(ClusterMap& next, const MapUpdate& update, const JsonBody& body) {
  next.nodes = update.nodes;
  next.ownership.nodes.clear();
  for (const auto& [id, node] : *update.nodes) next.ownership.nodes.emplace(memberOf(id), id);
  next.ownership.stores.clear();
  for (const JsonBody& store : body.objects("stores"))
    next.ownership.stores[memberOf(store.requiredText("node"))] = parseStoreStatus(store);
}

PartitionOwnership ClusterMapReader::ownershipOf(const JsonBody& json) {
  if (!json.has("whole"))
    throw std::runtime_error(
        "the cluster has no `handoff = safe`: clusterkit rebalance settings handoff=safe");
  PartitionOwnership partition;
  partition.epoch = Epoch(json.number("epoch").value_or(0));
  const std::string primary = json.text("primary_node").value_or("");
  if (!primary.empty()) partition.owners.push_back(memberOf(primary));
  for (const std::string& replica : json.texts("replica_nodes"))
    partition.owners.push_back(memberOf(replica));
  if (!primary.empty() && !json.has("waits_for")) partition.primary = partition.owners.front();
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
