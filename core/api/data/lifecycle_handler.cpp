// What a deploy tells the cluster about a service: PUT and DELETE /v1/services/{name}/{id}/maintenance, and
// POST /v1/services/{name}/{id}/starting.
#include "api/common/service_edit.hpp"
#include "api/data/instance_node.hpp"
#include "api/data/routes.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

struct NamedInstance {
  NodeId node;
  std::string service, id;
};

NamedInstance namedInstance(const Cluster& api, const Call& call, const Query& query) {
  requireCluster(*api.reader.state());
  return {query.text("node").value_or(api.local.node().id), call.path[0], call.path[1]};
}

std::function<Response(const Outcome&)> respondAbout(const Cluster& api, const NamedInstance& instance) {
  return [&api, instance](const Outcome& outcome) {
    if (!outcome.applied()) throw RequestError(errorOf(outcome));
    JsonText json;
    json.beginObject()
        .field("service", instance.service)
        .field("id", instance.id)
        .field("node", instance.node);
    json.flag("followed", followed(*api.reader.state()) == instance.service);
    return jsonResponse(json.field("index", outcome.index.value).endObject().take());
  };
}

void changeMaintenance(const Cluster& api, ServiceApi& services, Call& call, const Query& query,
                       bool enable) {
  NamedInstance instance = namedInstance(api, call, query);
  instance.node = nodeOfInstance(api, *api.reader.state(), services, call, query);
  const auto change = [instance, enable,
                       reason = query.text("reason").value_or("")](const ClusterState& state) {
    ServiceRecord service = requireInstance(state, instance.node, instance.service, instance.id);
    setMaintenance(service, enable, reason);
    return service;
  };
  editService(api, call.responder, withoutKey(call), {change, respondAbout(api, instance)});
}

void announceStart(const Cluster& api, Call& call) {
  const Query query(call.request.query, {"node", "complete"});
  const NamedInstance instance = namedInstance(api, call, query);
  const StoredData data = query.flag("complete") ? StoredData::Complete : StoredData::Incomplete;
  proposeFor(api, call, AnnounceStart{instance.node, instance.service, instance.id, data},
             respondAbout(api, instance));
}

}  // namespace

void addLifecycleRoutes(Router& router, const Backends& backends) {
  const Cluster& api = backends.cluster;
  ServiceApi& services = backends.services;
  const std::string instance = "/v1/services/{name}/{id}";
  const RequiredAccess write = RequiredAccess::write(AccessArea::Services);
  router.add({Method::put, instance + "/maintenance", write, 0, [&api, &services](Call& call) {
                changeMaintenance(api, services, call, Query(call.request.query, {"node", "reason"}), true);
              }});
  router.add({Method::del, instance + "/maintenance", write, 0, [&api, &services](Call& call) {
                changeMaintenance(api, services, call, Query(call.request.query, {"node"}), false);
              }});
  router.add(
      {Method::post, instance + "/starting", write, 0, [&api](Call& call) { announceStart(api, call); }});
}

}  // namespace clusterkit::http
