#include "consul/catalog_handler.hpp"

#include <algorithm>
#include <memory>

#include "api/common/list_size.hpp"
#include "api/common/request_fields.hpp"
#include "base/text.hpp"
#include "consul/wire/checks.hpp"
#include "consul/wire/node_names.hpp"
#include "discovery/instances.hpp"
#include "http/common/errors.hpp"
#include "http/common/query.hpp"

namespace clusterkit::consul {
namespace {

NodeMeta parseNodeMeta(const Parameters& parameters) {
  NodeMeta meta;
  for (const std::string& pair : parameters.all("node-meta")) {
    const std::size_t colon = pair.find(':');
    meta[pair.substr(0, colon)] = colon == std::string::npos ? "" : pair.substr(colon + 1);
  }
  return meta;
}

std::string parseNear(const Parameters& parameters, const facade::Cluster& api) {
  const std::string node = parameters.text("near");
  return node == "_agent" ? api.local.node().id : node;
}

// Returns the cache key: requests with the same key get the same body from one state. It includes every
// parameter that is not known to be irrelevant.
std::string responseKeyOf(const http::Request& request) {
  std::string key = request.path + "?";
  for (const auto& [name, value] : http::parametersIn(request.query))
    if (name != "index" && name != "wait" && name != "stale" && name != "consistent" && name != "token")
      key.append(http::percentEncode(name)).append("=").append(http::percentEncode(value)).append("&");
  return key;
}

UseCheck writingSelected(JsonText& json, const Wanted& wanted, Selection& selection) {
  return [&json, &wanted, &selection](const CheckView& check) {
    if (selection.takes(check)) writeCheck(json, check, wanted.definitions);
  };
}

void writeChecksOfNode(JsonText& json, const ClusterState& state, const Wanted& wanted,
                       Selection& selection) {
  const std::string node = spellingOfNode(state, wanted.name);
  const UseCheck use = writingSelected(json, wanted, selection);
  json.beginArray();
  forChecksOfNode(state, node, use);
  const std::string prefix = keyOnNode(node, "");
  for (auto at = state.services.after(prefix); at && at->key.starts_with(prefix); ++at)
    forChecksOf(*at->value, use);
  json.endArray();
}

void writeChecksOfService(JsonText& json, const ClusterState& state, const Wanted& wanted,
                          Selection& selection) {
  const UseCheck use = writingSelected(json, wanted, selection);
  json.beginArray();
  for (const ServiceView& instance :
       catalogInstances(state, {wanted.name, {}, wanted.nodeMeta, false, wanted.near}))
    forChecksOf(*instance.service, use);
  json.endArray();
}

void writeChecksIn(JsonText& json, const ClusterState& state, const Wanted& wanted, Selection& selection) {
  const std::string& status = wanted.name;
  json.beginArray();
  forAllChecks(state, [&](const CheckView& check) {
    if (status != "any" && status != toString(check.status)) return;
    if (isOnSuchNode(state, check.node, wanted.nodeMeta) && selection.takes(check))
      writeCheck(json, check, wanted.definitions);
  });
  json.endArray();
}

void forSelectedServices(const ClusterState& state, const std::string& node, Selection& selection,
                         const std::function<void(const ServiceRecord&)>& use) {
  const NodeRecord* member = state.findNode(node);
  if (member != nullptr && findService(state, node, discovery::kOwnService) == nullptr)
    if (const ServiceRecord own = discovery::ownInstance(*member); selection.takes(own)) use(own);
  const std::string prefix = keyOnNode(node, "");
  for (auto at = state.services.after(prefix); at && at->key.starts_with(prefix); ++at)
    if (selection.takes(*at->value)) use(*at->value);
}

LogIndex indexOfCatalog(const ClusterState& state, const Wanted&) { return nodesChangedAt(state); }

LogIndex indexOfInstances(const ClusterState& state, const Wanted& wanted) {
  return instancesChangedAt(state, wanted.name);
}

LogIndex indexOfNames(const ClusterState& state, const Wanted& wanted) {
  const bool looksAtNodes = !wanted.filter.empty() || !wanted.nodeMeta.empty();
  return std::max(state.serviceIndex.listedAt, looksAtNodes ? state.topologyIndex : LogIndex());
}

// Returns the subjects that `index`, one of the three functions above, depends on.
http::Interest interestOf(decltype(&indexOfCatalog) index, const Wanted& wanted) {
  if (index == indexOfNames) return interestIn({http::Topic::ServiceList, http::Topic::Map});
  if (index == indexOfInstances && !equalsIgnoreCase(wanted.name, discovery::kOwnService))
    return {.subjects = {http::serviceSubject(wanted.name)}};
  return interestIn({http::Topic::Catalog, http::Topic::Map});
}

}  // namespace

void CatalogHandler::addTo(http::Router& router) {
  const auto own = [this](auto write) { return std::bind_front(write, this); };
  const auto instance = [this](JsonText& json, const ClusterState& state, const ServiceView& one,
                               const Wanted&) { writeInstance(json, state, one); };
  const auto health = [this](JsonText& json, const ClusterState& state, const ServiceView& one,
                             const Wanted& wanted) {
    writeWithChecks(json, state, *one.service, datacenter_, wanted.definitions);
  };
  const http::RequiredAccess byName = http::RequiredAccess::readService();
  addRead(router, "/v1/catalog/service/{name...}",
          {filter::instanceFields(), instancesBy(instance), indexOfInstances}, byName);
  addRead(router, "/v1/health/service/{name...}",
          {filter::healthFields(), instancesBy(health), indexOfInstances}, byName);
  addRead(router, "/v1/catalog/services",
          {filter::instanceFields(), own(&CatalogHandler::writeServiceNames), indexOfNames, indexOfCatalog});
  addRead(router, "/v1/catalog/nodes",
          {filter::nodeFields(), own(&CatalogHandler::writeNodes), indexOfCatalog});
  addRead(router, "/v1/catalog/node/{name}",
          {filter::serviceFields(), own(&CatalogHandler::writeNodeWithServices), indexOfCatalog});
  addRead(router, "/v1/catalog/node-services/{name}",
          {filter::serviceFields(), own(&CatalogHandler::writeNodeWithServiceList), indexOfCatalog});
  addRead(router, "/v1/health/node/{name}", {filter::checkFields(), writeChecksOfNode, indexOfCatalog});
  addRead(router, "/v1/health/checks/{name...}",
          {filter::checkFields(), writeChecksOfService, indexOfCatalog}, byName);
  addRead(router, "/v1/health/state/{status}", {filter::checkFields(), writeChecksIn, indexOfCatalog});
  router.add({http::Method::get, "/v1/catalog/datacenters", http::RequiredAccess::read(AccessArea::Services),
              0, [this](http::Call& call) {
                respondToRead(
                    api_, call, Parameters(call.request.query),
                    {interestIn({http::Topic::Constant}), [](const ClusterState&) { return LogIndex(1); },
                     [this](const ClusterState&) {
                       return http::jsonResponse(
                           JsonText().beginArray().string(datacenter_).endArray().take());
                     }});
              }});
}

void CatalogHandler::addRead(http::Router& router, const char* pattern, List list,
                             http::RequiredAccess need) {
  router.add({http::Method::get, pattern, std::move(need), 0,
              [this, kept = std::move(list)](http::Call& call) { read(call, kept); }});
}

// `list` belongs to the router, and so outlives every request.
void CatalogHandler::read(http::Call& call, const List& list) {
  using Coding = http::SharedResponses::Coding;
  const Parameters parameters(call.request.query);
  struct Asked {
    const List& list;
    Wanted wanted;
    std::string key;
    Coding coding;

    http::SharedResponses::Subject in(const ClusterState& state) const {
      return {key, list.changedAt(state, wanted), coding};
    }
  };
  const bool isStranger = gate_.isStranger(call.request);
  const auto asked = std::make_shared<const Asked>(Asked{
      list,
      {call.path.empty() ? "" : call.path.front(), parseNodeMeta(parameters), parseNear(parameters, api_),
       http::withoutRepeats(parameters.all("tag")), parameters.flag("passing"), parseFilter(parameters),
       isStranger ? Definitions::Hidden : Definitions::Shown},
      (isStranger ? "public " : "") + responseKeyOf(call.request),
      http::SharedResponses::codingFor(call.request)});
  const Selection refusedBeforeTheWait(asked->wanted.filter, list.fields);
  Subject subject;
  subject.interest = interestOf(list.index, asked->wanted);
  subject.index = [asked](const ClusterState& state) { return asked->list.index(state, asked->wanted); };
  subject.answer = [this, asked](const ClusterState& state) {
    return responses_.respond(state, asked->in(state), [&] {
      Selection selection(asked->wanted.filter, asked->list.fields);
      JsonText json;
      asked->list.write(json, state, asked->wanted, selection);
      return json.take();
    });
  };
  // `answer` owns what these two refer to.
  subject.cached = [this, own = asked.get()](const ClusterState& state) {
    return responses_.find(state, own->in(state));
  };
  subject.responseIsSlow = [own = asked.get()](const ClusterState& state) {
    if (!own->wanted.filter.empty()) return true;  // a filter can be slow on few entries
    return own->list.index == indexOfInstances ? http::isLargeService(state, own->wanted.name)
                                               : http::isLargeCatalog(state);
  };
  respondToRead(api_, call, parameters, std::move(subject));
}

CatalogHandler::Write CatalogHandler::instancesBy(WriteEntry write) {
  return [write = std::move(write)](JsonText& json, const ClusterState& state, const Wanted& wanted,
                                    Selection& selection) {
    json.beginArray();
    for (const ServiceView& instance :
         catalogInstances(state, {wanted.name, wanted.tags, wanted.nodeMeta, wanted.passing, wanted.near})) {
      const auto writeEntry = [&](JsonText& to) { write(to, state, instance, wanted); };
      if (selection.takes(writeEntry)) writeEntry(json);
    }
    json.endArray();
  };
}

void CatalogHandler::writeServiceNames(JsonText& json, const ClusterState& state, const Wanted& wanted,
                                       Selection& selection) const {
  const auto counts = [&](const ServicePointer& service) {
    return isOnSuchNode(state, service->node, wanted.nodeMeta) &&
           selection.takes([&](JsonText& entry) { writeInstance(entry, state, {service}); });
  };
  json.beginObject();
  for (const auto& [name, tags] : catalogServices(state, counts)) {
    json.key(name).beginArray();
    for (const std::string& tag : tags) json.string(tag);
    json.endArray();
  }
  json.endObject();
}

void CatalogHandler::writeNodes(JsonText& json, const ClusterState& state, const Wanted& wanted,
                                Selection& selection) const {
  std::vector<CatalogNode> nodes = catalogNodes(state);
  std::stable_partition(nodes.begin(), nodes.end(), [&wanted](const CatalogNode& node) {
    return equalsIgnoreCase(node.name, wanted.near);
  });
  json.beginArray();
  for (const CatalogNode& node : nodes) {
    const auto writeEntry = [&](JsonText& to) { writeNode(to, node, datacenter_); };
    if (hasMeta(node, wanted.nodeMeta) && selection.takes(writeEntry)) writeEntry(json);
  }
  json.endArray();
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

void CatalogHandler::writeNodeWithServices(JsonText& json, const ClusterState& state, const Wanted& wanted,
                                           Selection& selection) const {
  const auto node = findCatalogNode(state, spellingOfNode(state, wanted.name));
  if (!node) {
    json.null();
    return;
  }
  json.beginObject().key("Node");
  writeNode(json, *node, datacenter_);
  json.key("Services").beginObject();
  forSelectedServices(state, node->name, selection, [&json](const ServiceRecord& service) {
    writeService(json.key(service.spec.id), service);
  });
  json.endObject().endObject();
}

void CatalogHandler::writeNodeWithServiceList(JsonText& json, const ClusterState& state, const Wanted& wanted,
                                              Selection& selection) const {
  const auto node = findCatalogNode(state, spellingOfNode(state, wanted.name));
  json.beginObject().key("Node");
  if (!node) {
    json.null().key("Services").null().endObject();
    return;
  }
  writeNode(json, *node, datacenter_);
  json.key("Services").beginArray();
  forSelectedServices(state, node->name, selection,
                      [&json](const ServiceRecord& service) { writeService(json, service); });
  json.endArray().endObject();
}

}  // namespace clusterkit::consul
