#include "consul/wire/catalog.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "cluster/consul/spelling_key.hpp"
#include "discovery/instances.hpp"
#include "net/address.hpp"

namespace clusterkit::consul {
namespace {

std::string uuidOf(MemberId member) {
  const std::string id = hex64(member.value);
  return id.substr(0, 8) + "-" + id.substr(8, 4) + "-8" + id.substr(12, 3) + "-8000-" + id.substr(4);
}

CatalogNode memberNode(const NodeRecord& node) {
  CatalogNode out{uuidOf(node.spec.member), node.spec.id, "", {}};
  if (const auto address = parseAddress(node.spec.httpAddress)) {
    out.address = address->host;
    out.port = address->port;
  }
  if (!node.spec.zone.empty()) out.meta.emplace("zone", node.spec.zone);
  return out;
}

CatalogNode externalNode(const ServiceRecord& record) {
  return {record.nodeUuid,  record.node, record.spec.address,   record.spec.meta, record.createdAt,
          record.changedAt, 0,           record.taggedAddresses};
}

}  // namespace

std::optional<CatalogNode> findCatalogNode(const ClusterState& state, std::string_view name) {
  if (const NodeRecord* member = state.findNode(name)) return memberNode(*member);
  const ServiceRecord* own = findService(state, name, "");
  return own != nullptr && own->external ? std::optional(externalNode(*own)) : std::nullopt;
}

std::vector<CatalogNode> catalogNodes(const ClusterState& state) {
  std::vector<CatalogNode> nodes;
  for (const auto& node : state.nodes) nodes.push_back(memberNode(*node.value));
  for (const auto& service : state.services)
    if (service.value->external && service.value->ofNode()) nodes.push_back(externalNode(*service.value));
  std::sort(nodes.begin(), nodes.end(), [](const auto& a, const auto& b) { return a.name < b.name; });
  return nodes;
}

LogIndex nodesChangedAt(const ClusterState& state) {
  return std::max(state.topologyIndex, state.serviceIndex.checkedAt);
}

void writeTaggedAddresses(JsonText& json, const CatalogNode& node) {
  json.beginObject();
  if (node.taggedAddresses.empty() && !node.address.empty()) json.field("lan", node.address);
  for (const TaggedAddress& one : node.taggedAddresses) json.field(one.tag, one.address);
  json.endObject();
}

void writeTaggedAddresses(JsonText& json, const ServiceRecord& service) {
  json.beginObject();
  for (const TaggedAddress& one : service.taggedAddresses)
    json.key(one.tag)
        .beginObject()
        .field("Address", one.address)
        .field("Port", std::uint64_t{one.port})
        .endObject();
  json.endObject();
}

void writeNode(JsonText& json, const CatalogNode& node, std::string_view datacenter) {
  json.beginObject().field("ID", node.id).field("Node", node.name).field("Address", node.address);
  json.field("Datacenter", datacenter);
  writeTaggedAddresses(json.key("TaggedAddresses"), node);
  json.key("Meta").beginObject();
  for (const auto& [name, value] : node.meta) json.field(name, value);
  json.endObject().field("CreateIndex", node.createdAt.value).field("ModifyIndex", node.changedAt.value);
  json.endObject();
}

void writeService(JsonText& json, const ServiceRecord& service) {
  const ServiceSpec& spec = service.spec;
  json.beginObject().field("ID", spec.id).field("Service", spec.service).key("Tags").beginArray();
  for (const std::string& tag : spec.tags) json.string(tag);
  json.endArray().field("Address", spec.address).field("Port", std::uint64_t{spec.port});
  if (!service.taggedAddresses.empty()) writeTaggedAddresses(json.key("TaggedAddresses"), service);
  json.key("Meta").beginObject();
  for (const auto& [name, value] : spec.meta) json.field(name, value);
  json.endObject().key("Weights").beginObject();
  json.field("Passing", std::uint64_t{service.passingWeight})
      .field("Warning", std::uint64_t{service.warningWeight});
  json.endObject().flag("EnableTagOverride", service.enableTagOverride);
  json.field("CreateIndex", service.createdAt.value)
      .field("ModifyIndex", service.changedAt.value)
      .endObject();
}

std::vector<ServiceView> catalogInstances(const ClusterState& state, const InstanceQuery& query) {
  std::vector<ServiceView> instances = discovery::instancesCalled(state, query.service);
  std::erase_if(instances, [&](const ServiceView& one) {
    const auto hasTag = [&one](const std::string& tag) { return discovery::hasTag(*one.service, tag); };
    return (query.passing && one.status != CheckStatus::Passing) ||
           !std::ranges::all_of(query.tags, hasTag) ||
           !isOnSuchNode(state, one.service->node, query.nodeMeta);
  });
  std::stable_partition(instances.begin(), instances.end(), [&query](const ServiceView& one) {
    return equalsIgnoreCase(one.service->node, query.near);
  });
  return instances;
}

bool isOnSuchNode(const ClusterState& state, std::string_view name, const NodeMeta& wanted) {
  if (wanted.empty()) return true;
  const auto node = findCatalogNode(state, name);
  return node && hasMeta(*node, wanted);
}

bool hasMeta(const CatalogNode& node, const NodeMeta& wanted) {
  return std::all_of(wanted.begin(), wanted.end(), [&node](const auto& entry) {
    const auto found = node.meta.find(entry.first);
    return found != node.meta.end() && found->second == entry.second;
  });
}

std::map<std::string, std::set<std::string>> catalogServices(
    const ClusterState& state, const std::function<bool(const ServicePointer&)>& counts) {
  std::map<std::string, std::set<std::string>> services;
  const auto add = [&](const ServicePointer& one) {
    if (counts(one)) services[one->spec.service].insert(one->spec.tags.begin(), one->spec.tags.end());
  };
  for (const auto& entry : state.serviceIndex.byName) add(entry.value);
  for (const auto& node : state.nodes)
    add(std::make_shared<const ServiceRecord>(discovery::ownInstance(*node.value)));
  return services;
}

LogIndex instancesChangedAt(const ClusterState& state, std::string_view service) {
  if (equalsIgnoreCase(service, discovery::kOwnService)) return nodesChangedAt(state);
  const std::vector<std::string> spellings = spellingsOf(state, service);
  if (spellings.empty()) return state.serviceIndex.vanishedAt;
  const LogIndex* lost = state.serviceIndex.changedAt.find(lostSpellingKey(service));
  LogIndex latest = lost != nullptr ? *lost : LogIndex();
  for (const std::string& spelling : spellings) latest = std::max(latest, changedAt(state, spelling));
  return latest;
}

}  // namespace clusterkit::consul
