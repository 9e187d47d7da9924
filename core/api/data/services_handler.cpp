// Service discovery: GET /v1/services and /v1/services/{name}; PUT and DELETE /v1/services/{name}/{id}; POST
// …/{id}/pass, warn and fail; GET /v1/prometheus-targets.
#include <algorithm>
#include <functional>

#include "api/common/api_answers.hpp"
#include "api/common/list_size.hpp"
#include "api/common/service_edit.hpp"
#include "api/common/service_message.hpp"
#include "api/common/shared_answers.hpp"
#include "api/common/state_reads.hpp"
#include "api/data/prometheus_targets.hpp"
#include "api/data/routes.hpp"
#include "cluster/codec/upgrade.hpp"
#include "http/common/query.hpp"

namespace clusterkit::http {
namespace {

// Below the feature level of services there are none, and nobody can register one.
void requireServices(const ClusterState& state) {
  requireCluster(state);
  if (const auto refusal = notYet(state, RegisterService{})) throw RequestError(errorOf(*refusal));
}

ServiceQuery queryOf(const Query& query) {
  const auto want = query.flag("passing") ? ServiceQuery::Want::PassingOnly : ServiceQuery::Want::All;
  return {{}, query.all("tag"), {}, want};
}

std::string instanceJson(const ClusterState& state, const NodeId& node, const std::string& id) {
  const ServicePointer* service = state.services.find(keyOnNode(node, id));
  if (service == nullptr)  // another request has removed it already
    throw RequestError(ErrorCode::notFound, "service " + id + " was removed at once from node " + node);
  const CheckStatus status = worst(conditionOf(state, node), checkedStatus(**service));
  JsonText json;
  writeService(json, state, {*service, status});
  return json.take();
}

// Returns the check to which a report without a check's id applies.
std::string onlyTtlOf(const ServiceRecord& service) {
  std::string found;
  for (const ServiceCheck& check : service.checks) {
    if (check.spec.kind != CheckKind::Ttl || isMaintenance(check.spec.id)) continue;
    if (!found.empty())
      refuseRequest("service " + service.spec.id +
                    " has several checks with a time to live: name one with ?check=");
    found = check.spec.id;
  }
  if (found.empty()) refuseRequest("service " + service.spec.id + " has no check with a time to live");
  return found;
}

void writeServiceSummary(JsonText& json, const ServiceSummary& service) {
  json.beginObject().field("service", service.service).field("instances", service.instances);
  json.field("passing", service.passing).field("warning", service.warning);
  json.field("critical", service.instances - service.passing - service.warning).key("tags").beginArray();
  for (const std::string& tag : service.tags) json.string(tag);
  json.endArray().endObject();
}

// The summaries count only the instances on this node. The full instances follow the summaries.
std::string servicesOfNodeJson(const ClusterState& state, const NodeId& node) {
  JsonText json;
  std::vector<ServiceView> instances;
  json.beginObject().key("services").beginArray();
  for (const ServiceSummary& everywhere : listServices(state)) {
    ServiceSummary here{everywhere.service};
    for (const ServiceView& instance : findInstances(state, {everywhere.service, {}, node})) {
      ++here.instances;
      here.passing += instance.status == CheckStatus::Passing ? 1 : 0;
      here.warning += instance.status == CheckStatus::Warning ? 1 : 0;
      here.tags.insert(instance.service->spec.tags.begin(), instance.service->spec.tags.end());
      instances.push_back(instance);
    }
    if (here.instances > 0) writeServiceSummary(json, here);
  }
  json.endArray().key("instances").beginArray();
  for (const ServiceView& instance : instances) writeService(json, state, instance);
  return json.endArray().endObject().take();
}

class ServicesHandler {
 public:
  ServicesHandler(const Cluster& cluster, ServiceApi& services) : cluster_(cluster), services_(services) {}
  void addTo(Router& router);

 private:
  void list(Call& call) const;
  void show(Call& call) const;
  void put(Call& call) const;
  void remove(Call& call) const;
  void report(Call& call, CheckStatus status) const;
  void prometheusTargets(Call& call) const;
  NodeId nodeIn(const std::optional<std::string>& asked) const;
  // Uses the cache, because clients that watch the events all send this request at once after a change.
  // `service` is the one that the list shows, or empty for all. `write` may run later, on the render thread.
  void answerShared(Call& call, const std::string& service,
                    std::function<std::string(const ClusterState&)> write) const;

  const Cluster& cluster_;
  ServiceApi& services_;
  mutable SharedAnswers answers_;
};

void ServicesHandler::addTo(Router& router) {
  const std::string instance = "/v1/services/{name}/{id}";
  const RequiredAccess read = RequiredAccess::read(AccessArea::Services),
                       write = RequiredAccess::write(AccessArea::Services);
  router.add({Method::get, "/v1/services", read, 0, [this](Call& call) { list(call); }});
  router.add({Method::get, "/v1/services/{name}", read, 0, [this](Call& call) { show(call); }});
  router.add({Method::put, instance, write, kMaxServiceBytes, [this](Call& call) { put(call); }});
  router.add({Method::del, instance, write, 0, [this](Call& call) { remove(call); }});
  const auto reports = [this](CheckStatus status) {
    return [this, status](Call& call) { report(call, status); };
  };
  router.addUrgent({Method::post, instance + "/pass", write, 0, reports(CheckStatus::Passing)});
  router.addUrgent({Method::post, instance + "/warn", write, 0, reports(CheckStatus::Warning)});
  router.addUrgent({Method::post, instance + "/fail", write, 0, reports(CheckStatus::Critical)});
  router.add(
      {Method::get, "/v1/prometheus-targets", read, 0, [this](Call& call) { prometheusTargets(call); }});
}

// Returns the node that the request names, and by default this node.
NodeId ServicesHandler::nodeIn(const std::optional<std::string>& asked) const {
  return asked ? *asked : cluster_.local.node().id;
}

void ServicesHandler::answerShared(Call& call, const std::string& service,
                                   std::function<std::string(const ClusterState&)> write) const {
  const auto versionOf = [](const ClusterState& state, const std::string& name) {
    return name.empty() ? state.serviceIndex.checkedAt : changedAt(state, name);
  };
  std::string key = call.request.path + "?" + call.request.query;
  const auto state = cluster_.reader.state();
  if (std::optional<Response> known = answers_.find(*state, {key, versionOf(*state, service)})) {
    known->position = positionOf(*state);
    return call.responder.respond(*std::move(known));
  }
  const bool large = service.empty() ? isLargeCatalog(*state) : isLargeService(*state, service);
  respondWithList(
      cluster_, call.responder, large,
      [this, versionOf, service, key = std::move(key), write = std::move(write)](const ClusterState& newest) {
        Response response =
            answers_.respond(newest, {key, versionOf(newest, service)}, [&] { return write(newest); });
        response.position = positionOf(newest);
        return response;
      });
}

void ServicesHandler::list(Call& call) const {
  const Query query(call.request.query, {"node"});
  const auto node = query.text("node");
  if (node && node->empty()) refuseRequest("query parameter 'node' must not be empty");
  requireServices(*cluster_.reader.state());
  answerShared(call, {}, [node](const ClusterState& state) {
    if (node) return servicesOfNodeJson(state, *node);
    JsonText json;
    json.beginObject().key("services").beginArray();
    for (const ServiceSummary& service : listServices(state)) writeServiceSummary(json, service);
    return json.endArray().endObject().take();
  });
}

void ServicesHandler::show(Call& call) const {
  const Query query(call.request.query, {"passing", "node"}, {"tag"});
  requireServices(*cluster_.reader.state());
  const std::string& name = call.path[0];
  answerShared(
      call, name,
      [name, node = query.text("node").value_or(""), wanted = queryOf(query)](const ClusterState& state) {
        JsonText json;
        json.beginObject().field("service", name).field("changed_at", changedAt(state, name).value);
        json.key("instances").beginArray();
        for (const ServiceView& instance : findInstances(state, {name, wanted.tags, node, wanted.want}))
          writeService(json, state, instance);
        return json.endArray().endObject().take();
      });
}

void ServicesHandler::put(Call& call) const {
  const Query query(call.request.query, {"node"});
  const std::string &name = call.path[0], &id = call.path[1];
  const NodeId node = nodeIn(query.text("node"));
  ServiceRecord service = parseService(JsonBody(jsonIn(call.request)), node, name, id);
  if (std::string fault = checkService(service); !fault.empty()) refuseRequest(std::move(fault));
  checkRegistration(service.spec);
  const auto state = cluster_.reader.state();
  const ServiceRecord* present = findService(*state, node, id);
  if (present != nullptr && present->spec.service != name)
    throw RequestError(ErrorCode::conflict,
                       "id " + id + " on node " + node + " is taken by service " + present->spec.service,
                       Applied::no);
  if (std::string refusal = services_.refusalOf(service); !refusal.empty())
    refuseRequest("service " + id + ": " + refusal);
  proposeFor(cluster_, call, RegisterService{std::move(service)}, [this, node, id](const Outcome&) {
    return jsonResponse(instanceJson(*cluster_.reader.state(), node, id));
  });
}

void ServicesHandler::remove(Call& call) const {
  const Query query(call.request.query, {"node"});
  const std::string &name = call.path[0], &id = call.path[1];
  const NodeId node = nodeIn(query.text("node"));
  const auto state = cluster_.reader.state();
  // With an Idempotency-Key, an earlier attempt of this request may have removed the service.
  if (call.request.headers.find("Idempotency-Key") == nullptr || findService(*state, node, id) != nullptr) {
    requireServices(*state);
    requireInstance(*state, node, name, id);
  }
  proposeFor(cluster_, call, DeregisterService{node, id}, [node, name, id](const Outcome& outcome) {
    JsonText json;
    json.beginObject().field("service", name).field("id", id).field("node", node);
    json.field("index", outcome.index.value).endObject();
    return jsonResponse(json.take());
  });
}

void ServicesHandler::report(Call& call, CheckStatus status) const {
  const Query query(call.request.query, {"check", "note"});
  const std::string &name = call.path[0], &id = call.path[1];
  const auto state = cluster_.reader.state();
  requireServices(*state);
  const NodeId self = cluster_.local.node().id;
  const ServiceRecord& service = requireInstance(*state, self, name, id);
  const auto asked = query.text("check");
  if (asked && !hasCheck(service, *asked))
    throw RequestError(ErrorCode::notFound, "service " + id + " has no check " + *asked, Applied::no);
  const std::string check = asked ? *asked : onlyTtlOf(service);
  services_.reportCheck({check, status, query.text("note").value_or("")}, clusterDeadline(),
                        answerTo<CheckStatus>(call.responder, [check](CheckStatus now) {
                          JsonText json;
                          json.beginObject().field("check", check).field("status", toString(now)).endObject();
                          return jsonResponse(json.take());
                        }));
}

void ServicesHandler::prometheusTargets(Call& call) const {
  const Query query(call.request.query, {"passing"}, {"service", "tag"});
  requireServices(*cluster_.reader.state());
  answerShared(call, {}, [named = query.all("service"), wanted = queryOf(query)](const ClusterState& state) {
    std::vector<std::string> services = named;
    if (services.empty())
      for (const ServiceSummary& service : listServices(state)) services.push_back(service.service);
    JsonText json;
    json.beginArray();
    for (const std::string& service : services)
      for (const ServiceView& instance : findInstances(state, {service, wanted.tags, {}, wanted.want}))
        writePrometheusTarget(json, state, instance);
    return json.endArray().take();
  });
}

}  // namespace

void addServicesRoutes(Router& router, const Backends& backends) {
  router.mount<ServicesHandler>(backends.cluster, backends.services);
}

}  // namespace clusterkit::http
