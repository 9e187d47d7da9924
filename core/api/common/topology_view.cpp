#include "api/common/topology_view.hpp"

#include <algorithm>

#include "api/common/api_answers.hpp"
#include "base/text.hpp"
#include "cluster/codec/event_json.hpp"
#include "facade/cluster_health.hpp"

namespace clusterkit::http {

void writeCopies(JsonText& json, const ClusterState& state, PartitionId partition) {
  const PartitionCopies copies = state.copiesOf(partition);
  writeNodes(json.key("whole"), state, copies.whole());
  json.key("filling").beginArray();
  for (const FillingOwner& copier : copies.filling()) {
    json.beginObject().field("node", state.nodeIdOf(copier.member));
    json.field("handoff", copier.order.value).endObject();
  }
  json.endArray();
  if (const Owners behind = outOfSync(state, partition); !behind.empty())
    writeNodes(json.key("out_of_sync"), state, behind);
  if (const Owners servers = leftBehindOn(state, partition); !servers.empty())
    writeNodes(json.key("left_behind"), state, servers);
  if (std::ranges::any_of(copies.whole(), [&state](MemberId member) { return state.canServe(member); }))
    return;
  json.key("waits_for").beginArray();
  for (const NodeId& node : waitsFor(state, partition)) json.string(node);
  json.endArray();
  if (const Owners sources = mergeSources(state, partition); !sources.empty())
    writeNodes(json.key("merge_from"), state, sources);
}

void writeStores(JsonText& json, const ClusterState& state) {
  json.key("stores").beginArray();
  for (const auto& entry : state.stores) {
    const StoreRecord& store = entry.value;
    const NodeRecord* node = state.findNode(store.node);
    json.beginObject().field("node", store.node).field("state", toString(store.state));
    json.field("start", node != nullptr ? node->storeStart.value : 0);
    if (store.byHooks) json.flag("hooks", true);
    if (store.run != 0) json.field("run", hex64(store.run));
    if (const std::string problem = problemOf(state, store); !problem.empty()) json.field("problem", problem);
    json.endObject();
  }
  json.endArray();
}

std::string_view roleOf(const Membership& membership, MemberId member) {
  if (member && member == membership.leader) return "leader";
  const char* withoutVote = membership.quorumOutside ? "follower" : "learner";
  for (const Member& known : membership.members)
    if (known.peer.member == member) return known.kind == MemberKind::Voter ? "voter" : withoutVote;
  return "";
}

std::string nodeJson(const NodeRecord& node, const Membership& membership) {
  JsonText json;
  writeNode(json, node, roleOf(membership, node.spec.member));
  return json.take();
}

std::string partitionJson(const ClusterState& state, PartitionId partition, Replicas replicas) {
  const auto owners = state.partitions->ownersOf(partition);
  JsonText json;
  json.beginObject().field("id", toString(partition));
  json.field("primary_node", owners.empty() ? std::string_view() : state.nodeIdOf(owners.front()));
  json.key("replica_nodes").beginArray();
  for (const MemberId replica : state.partitions->replicasOf(partition)) json.string(state.nodeIdOf(replica));
  if (replicas == Replicas::AlsoReturning)
    for (const MemberId owner : returningOwners(state, partition)) json.string(state.nodeIdOf(owner));
  json.endArray().field("epoch", state.partitions->epochOf(partition).value);
  json.field("state", toString(conditionOf(state, partition)));
  if (const PrimaryPin* pin = state.findPin(partition)) json.field("pinned_to", pin->node);
  if (isSafe(state)) writeCopies(json, state, partition);
  if (const CopiesRecord* record =
          state.tracksCopies ? state.copies.find(BigEndianKey(partition)) : nullptr) {
    writeNodes(json.key("in_sync"), state, record->whole);
    writeNodes(json.key("unlisted"), state, unlistedOwners(state, partition));
  }
  json.endObject();
  return json.take();
}

void TopologyCache::forgetIfChanged(const ClusterState& state) {
  auto membership = api_.membership();
  if (membership == membership_ && index_ == state.topologyIndex && epoch_ == state.mapEpoch() &&
      cluster_ == state.facts->id)
    return;
  membership_ = std::move(membership);
  index_ = state.topologyIndex;
  epoch_ = state.mapEpoch();
  cluster_ = state.facts->id;
  nodes_.clear();
  livePrimaries_.reset();
}

std::uint32_t TopologyCache::livePrimaries(const ClusterState& state) {
  forgetIfChanged(state);
  if (!livePrimaries_) livePrimaries_ = livePrimariesOf(state);
  return *livePrimaries_;
}

void TopologyCache::appendOwners(std::string& out, const ClusterState& state, PartitionId partition) {
  forgetIfChanged(state);
  const auto nodeOf = [&](MemberId member) -> std::string_view {
    std::string& text = nodes_[member];
    if (!text.empty()) return text;
    const NodeRecord* node = state.findNode(member);
    text = node != nullptr ? nodeJson(*node, *membership_) : "null";
    return text;
  };
  out += "\"partition\":\"";
  out += toString(partition);
  out += "\",\"epoch\":";
  out += std::to_string(state.partitions->epochOf(partition).value);
  out += ",\"primary\":";
  out += nodeOf(state.partitions->primaryOf(partition));
  out += ",\"replicas\":[";
  const char* separator = "";
  for (const MemberId member : state.partitions->replicasOf(partition)) {
    out += std::exchange(separator, ",");
    out += nodeOf(member);
  }
  out += ']';
}

bool matchesEtag(std::string_view ifNoneMatch, std::string_view etag) {
  while (!ifNoneMatch.empty()) {
    const std::size_t end = std::min(ifNoneMatch.find(','), ifNoneMatch.size());
    std::string_view one = trimmed(ifNoneMatch.substr(0, end));
    ifNoneMatch.remove_prefix(std::min(end + 1, ifNoneMatch.size()));
    if (one.starts_with("W/")) one.remove_prefix(2);
    if (one == "*" || one == etag) return true;
  }
  return false;
}

Response cachedResponse(const CachedBody& body, const Request& request) {
  const std::string* known = request.headers.find("If-None-Match");
  return cachedResponse(body, known != nullptr ? std::string_view(*known) : std::string_view());
}

Response cachedResponse(const CachedBody& body, std::string_view ifNoneMatch) {
  Response response;
  response.cacheControl = kRevalidate;
  response.with("ETag", body.etag);
  if (matchesEtag(ifNoneMatch, body.etag)) {
    response.status = 304;
  } else {
    response.body = Body(body.bytes);
  }
  return response;
}

}  // namespace clusterkit::http
