#include "consul/catalog_handler.hpp"

#include "consul/wire/checks.hpp"
#include "http/common/errors.hpp"

namespace clusterkit::consul {
namespace {

NodeMeta nodeMetaIn(const Parameters& parameters) {
  NodeMeta meta;
  for (const std::string& pair : parameters.all("node-meta")) {
    const std::size_t colon = pair.find(':');
    meta[pair.substr(0, colon)] = colon == std::string::npos ? "" : pair.substr(colon + 1);
  }
  return meta;
}

std::string nearIn(const Parameters& parameters, const facade::Cluster& api) {
  const std::string node = parameters.text("near");
  return node == "_agent" ? api.local.node().id : node;
}

void writeServiceNames(JsonText& json, const ClusterState& state, const Wanted& wanted) {
  json.beginObject();
  for (const auto& [name, tags] : catalogServices(state, wanted.nodeMeta)) {
    json.key(name).beginArray();
    for (const std::string& tag : tags) json.string(tag);
    json.endArray();
  }
  json.endObject();
}

void writeChecksOfNode(JsonText& json, const ClusterState& state, const Wanted& wanted) {
  const std::string& node = wanted.name;
  const auto use = [&json](const CheckView& check) { writeCheck(json, check); };
  json.beginArray();
  forChecksOfNode(state, node, use);
  const std::string prefix = keyOnNode(node, "");
  for (auto at = state.services.after(prefix); at && at->key.starts_with(prefix); ++at)
    forChecksOf(*at->value, use);
  json.endArray();
}

void writeChecksOfService(JsonText& json, const ClusterState& state, const Wanted& wanted) {
  json.beginArray();
  for (const ServiceView& instance :
       catalogInstances(state, {wanted.name, {}, wanted.nodeMeta, false, wanted.near}))
    forChecksOf(*instance.service, [&json](const CheckView& check) { writeCheck(json, check); });
  json.endArray();
}

void writeChecksIn(JsonText& json, const ClusterState& state, const Wanted& wanted) {
  const std::string& status = wanted.name;
  json.beginArray();
  forAllChecks(state, [&](const CheckView& check) {
    if (status != "any" && status != toString(check.status)) return;
    if (isOnSuchNode(state, check.node, wanted.nodeMeta)) writeCheck(json, check);
  });
  json.endArray();
}

LogIndex checksChangedAt(const ClusterState& state) { return nodesChangedAt(state); }
LogIndex servicesListedAt(const ClusterState& state) { return state.serviceIndex.listedAt; }

}  // namespace

void CatalogHandler::addRead(http::Router& router, const char* pattern,
                             LogIndex (*index)(const ClusterState&), Write write) {
  router.add({http::Method::get, pattern, http::RequiredAccess::read(AccessArea::Services), 0,
              [this, index, write = std::move(write)](http::Call& call) {
                const Parameters parameters(call.request.query);
                const Wanted wanted{call.path.empty() ? "" : call.path.front(), nodeMetaIn(parameters),
                                    nearIn(parameters, api_)};
                answerRead(api_, call, parameters, {index, [write, wanted](const ClusterState& state) {
                                                      JsonText json;
                                                      write(json, state, wanted);
                                                      return http::jsonResponse(json.take());
                                                    }});
              }});
}

void CatalogHandler::addTo(http::Router& router) {
  const http::RequiredAccess reads = http::RequiredAccess::read(AccessArea::Services);
  router.add({http::Method::get, "/v1/catalog/service/{name...}", reads, 0,
              [this](http::Call& call) { instances(call, &CatalogHandler::writeInstance); }});
  router.add({http::Method::get, "/v1/health/service/{name...}", reads, 0,
              [this](http::Call& call) { instances(call, &CatalogHandler::writeHealth); }});
  addRead(router, "/v1/catalog/services", servicesListedAt, writeServiceNames);
  addRead(
      router, "/v1/catalog/datacenters", [](const ClusterState&) { return LogIndex(1); },
      [this](JsonText& json, const ClusterState&, const Wanted&) {
        json.beginArray().string(datacenter_).endArray();
      });
  addRead(router, "/v1/catalog/nodes", nodesChangedAt,
          [this](JsonText& json, const ClusterState& state, const Wanted& wanted) {
            std::vector<CatalogNode> nodes = catalogNodes(state);
            std::stable_partition(nodes.begin(), nodes.end(),
                                  [&wanted](const CatalogNode& node) { return node.name == wanted.near; });
            json.beginArray();
            for (const CatalogNode& node : nodes)
              if (hasMeta(node, wanted.nodeMeta)) writeNode(json, node, datacenter_);
            json.endArray();
          });
  addRead(router, "/v1/catalog/node/{name}", nodesChangedAt,
          [this](JsonText& json, const ClusterState& state, const Wanted& wanted) {
            writeNodeWithServices(json, state, wanted.name);
          });
  addRead(router, "/v1/health/node/{name}", checksChangedAt, writeChecksOfNode);
  addRead(router, "/v1/health/checks/{name...}", checksChangedAt, writeChecksOfService);
  addRead(router, "/v1/health/state/{status}", checksChangedAt, writeChecksIn);
}

void CatalogHandler::instances(http::Call& call, void (CatalogHandler::*write)(JsonText&, const ClusterState&,
                                                                               const ServiceView&) const) {
  const Parameters parameters(call.request.query);
  const InstanceQuery query{call.path[0], parameters.all("tag"), nodeMetaIn(parameters),
                            parameters.flag("passing"), nearIn(parameters, api_)};
  answerRead(
      api_, call, parameters,
      {[service = query.service](const ClusterState& state) { return instancesChangedAt(state, service); },
       [this, query, write](const ClusterState& state) {
         JsonText json;
         json.beginArray();
         for (const ServiceView& instance : catalogInstances(state, query))
           (this->*write)(json, state, instance);
         return http::jsonResponse(json.endArray().take());
       }});
}

void CatalogHandler::writeInstance(JsonText& json, const ClusterState& state,
                                   const ServiceView& instance) const {
  const ServiceRecord& service = *instance.service;
  const CatalogNode node =
      findCatalogNode(state, service.node).value_or(CatalogNode{"", service.node, "", {}});
  json.beginObject().field("ID", node.id).field("Node", node.name).field("Address", node.address);
  writeTaggedAddresses(json.key("TaggedAddresses"), node);
  if (!service.taggedAddresses.empty()) writeTaggedAddresses(json.key("ServiceTaggedAddresses"), service);
  json.field("Datacenter", datacenter_).key("NodeMeta").beginObject();
  for (const auto& [name, value] : node.meta) json.field(name, value);
  json.endObject().field("ServiceID", service.spec.id).field("ServiceName", service.spec.service);
  json.key("ServiceTags").beginArray();
  for (const std::string& tag : service.spec.tags) json.string(tag);
  json.endArray().field("ServiceAddress", service.spec.address);
  json.field("ServicePort", std::uint64_t{service.spec.port}).key("ServiceMeta").beginObject();
  for (const auto& [name, value] : service.spec.meta) json.field(name, value);
  json.endObject().key("ServiceWeights").beginObject();
  json.field("Passing", std::uint64_t{service.passingWeight})
      .field("Warning", std::uint64_t{service.warningWeight});
  json.endObject().flag("ServiceEnableTagOverride", service.enableTagOverride);
  json.field("CreateIndex", service.createdAt.value)
      .field("ModifyIndex", service.changedAt.value)
      .endObject();
}

void CatalogHandler::writeHealth(JsonText& json, const ClusterState& state,
                                 const ServiceView& instance) const {
  const ServiceRecord& service = *instance.service;
  const auto use = [&json](const CheckView& check) { writeCheck(json, check); };
  json.beginObject().key("Node");
  writeNode(json, findCatalogNode(state, service.node).value_or(CatalogNode{"", service.node, "", {}}),
            datacenter_);
  json.key("Service");
  writeService(json, service);
  json.key("Checks").beginArray();
  forChecksOfNode(state, service.node, use);
  forChecksOf(service, use);
  json.endArray().endObject();
}

void CatalogHandler::writeNodeWithServices(JsonText& json, const ClusterState& state,
                                           const std::string& name) const {
  const auto node = findCatalogNode(state, name);
  if (!node) {
    json.null();
    return;
  }
  json.beginObject().key("Node");
  writeNode(json, *node, datacenter_);
  json.key("Services").beginObject();
  const NodeRecord* member = state.findNode(name);
  if (member != nullptr && findService(state, name, kOwnService) == nullptr)
    writeService(json.key(kOwnService), ownInstance(*member));
  const std::string prefix = keyOnNode(name, "");
  for (auto at = state.services.after(prefix); at && at->key.starts_with(prefix); ++at) {
    json.key(at->value->spec.id);
    writeService(json, *at->value);
  }
  json.endObject().endObject();
}

}  // namespace clusterkit::consul
