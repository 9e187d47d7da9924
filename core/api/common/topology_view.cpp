#include "api/common/topology_view.hpp"

#include <Poco/MD5Engine.h>

#include <algorithm>
#include <map>

#include "api/common/api_answers.hpp"
#include "base/text.hpp"
#include "cluster/codec/event_json.hpp"
#include "facade/cluster_health.hpp"

namespace clusterkit::http {
namespace {

CachedBody withEtag(std::string text) {
  Poco::MD5Engine digest;
  digest.update(text);
  std::string etag = "\"" + Poco::DigestEngine::digestToHex(digest.digest()) + "\"";
  return {std::make_shared<const std::string>(std::move(text)), std::move(etag)};
}

template <class Range>
std::string arrayOf(const Range& elements) {
  std::string text = "[";
  for (const std::string& element : elements) {
    if (text.size() > 1) text += ',';
    text += element;
  }
  return text + "]";
}

// The node with an `ip` that names no host.
std::string withoutHost(const NodeRecord& node, const Membership& membership) {
  NodeRecord shown = node;
  shown.spec.httpAddress.erase(0, shown.spec.httpAddress.rfind(':'));
  return nodeJson(shown, membership);
}

std::string clusterJson(const ClusterState& state, const std::vector<std::string>& nodes,
                        const std::vector<std::string>& partitions) {
  const ClusterFacts& facts = *state.facts;
  std::string map = "{";
  for (std::size_t p = 0; p < partitions.size(); ++p) {
    if (p > 0) map += ',';
    map += "\"partition-" + std::to_string(p) + "\":" + partitions[p];
  }
  map += '}';
  JsonText config;
  config.beginObject().field("cluster_name", facts.name).field("partition_count", facts.partitionCount);
  config.field("replication_factor", facts.replicationFactor).endObject();
  JsonText hash;
  hash.beginObject().field("algorithm", "md5").field("encoding", "big_endian_uint32");
  hash.field("modulo", facts.partitionCount).field("format", "partition-%d").endObject();
  JsonText names;
  names.beginObject().field("id", hex64(facts.id.value)).field("name", facts.name).endObject();
  std::string text = "{\"cluster\":" + names.take();
  text.pop_back();  // further fields follow in the same object
  text += ",\"nodes\":" + arrayOf(nodes) + ",\"partition_map\":{\"partitions\":" + map;
  text += "},\"config\":" + config.take() + "},\"hash_config\":" + hash.take();
  if (!tracksStores(state)) return text + "}";
  JsonText stores;
  writeStores(stores.beginObject(), state);
  return text + "," + stores.endObject().take().substr(1);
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

std::string partitionJson(const ClusterState& state, PartitionId partition) {
  const auto owners = state.partitions->ownersOf(partition);
  JsonText json;
  json.beginObject().field("id", toString(partition));
  json.field("primary_node", owners.empty() ? std::string_view() : state.nodeIdOf(owners.front()));
  json.key("replica_nodes").beginArray();
  for (const MemberId replica : state.partitions->replicasOf(partition)) json.string(state.nodeIdOf(replica));
  json.endArray().field("epoch", state.partitions->epochOf(partition).value);
  json.field("state", toString(conditionOf(state, partition)));
  if (const PrimaryPin* pin = state.findPin(partition)) json.field("pinned_to", pin->node);
  if (isSafe(state)) writeCopies(json, state, partition);
  json.endObject();
  return json.take();
}

TopologyView::TopologyView(const ClusterState& state, const Membership& membership, IpFormat ipFormat)
    : livePrimaries_(livePrimariesOf(state)) {
  std::vector<std::string> nodes, partitions;
  for (const auto& entry : state.nodes) {
    std::string node = nodeJson(*entry.value, membership);
    nodes.push_back(ipFormat == IpFormat::Port ? withoutHost(*entry.value, membership) : node);
    nodes_.emplace(entry.value->spec.member, std::move(node));
  }
  for (std::uint32_t p = 0; p < state.partitions->partitionCount(); ++p)
    partitions.push_back(partitionJson(state, PartitionId(p)));
  cluster_ = withEtag(clusterJson(state, nodes, partitions));
  partitions_ = withEtag("{\"partitions\":" + arrayOf(partitions) +
                         ",\"count\":" + std::to_string(partitions.size()) + "}");
  stats_ = std::make_shared<const std::string>(statsJson(state));
}

void TopologyView::appendOwners(std::string& out, const ClusterState& state, PartitionId partition) const {
  const auto nodeOf = [this](MemberId member) -> std::string_view {
    const auto found = nodes_.find(member);
    return found != nodes_.end() ? std::string_view(found->second) : "null";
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

const TopologyView& TopologyCache::of(const ClusterState& state) {
  auto membership = api_.membership();
  const bool same = view_ && membership == membership_ && index_ == state.topologyIndex &&
                    epoch_ == state.mapEpoch() && cluster_ == state.facts->id;
  if (!same) {
    view_ = std::make_unique<const TopologyView>(state, *membership, ipFormat_);
    membership_ = std::move(membership);
    index_ = state.topologyIndex;
    epoch_ = state.mapEpoch();
    cluster_ = state.facts->id;
  }
  return *view_;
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
  Response response;
  response.cacheControl = kRevalidate;
  response.with("ETag", body.etag);
  const std::string* known = request.headers.find("If-None-Match");
  if (known != nullptr && matchesEtag(*known, body.etag)) {
    response.status = 304;
  } else {
    response.body = Body(body.bytes);
  }
  return response;
}

}  // namespace clusterkit::http
