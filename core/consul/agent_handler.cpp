#include "consul/agent_handler.hpp"

#include <vector>

#include "api/common/api_answers.hpp"
#include "api/common/caller_permissions.hpp"
#include "api/common/list_size.hpp"
#include "api/common/service_permissions.hpp"
#include "api/common/state_reads.hpp"
#include "base/text.hpp"
#include "cluster/model/services.hpp"
#include "consul/reads.hpp"
#include "consul/selection.hpp"
#include "consul/status_handler.hpp"
#include "consul/wire/agent_self.hpp"
#include "consul/wire/catalog.hpp"
#include "consul/wire/checks.hpp"
#include "consul/wire/errors.hpp"
#include "http/common/query.hpp"

namespace clusterkit::consul {
namespace {

bool isInMaintenance(const ClusterState& state, const ServiceView& instance) {
  const ServiceRecord& service = *instance.service;
  return hasCheck(service, maintenanceCheckId(service.spec.id)) ||
         findCheck(state, service.node, maintenanceCheckId("")) != nullptr;
}

std::string_view aggregatedStatus(CheckStatus status, bool maintenance) {
  return maintenance ? "maintenance" : toString(status);
}

bool asksForText(const http::Request& request) {
  const std::string* accepted = request.headers.find("Accept");
  return Parameters(request.query).text("format") == "text" ||
         (accepted != nullptr && accepted->starts_with("text/plain"));
}

// Load balancers read the service's health from the status code.
http::Response healthAs(bool asText, CheckStatus status, bool maintenance, std::string json) {
  http::Response response =
      http::jsonResponse(asText ? std::string(aggregatedStatus(status, maintenance)) : std::move(json));
  if (asText) response.contentType = http::kPlainText;
  response.status = status == CheckStatus::Passing ? 200 : status == CheckStatus::Warning ? 429 : 503;
  return response;
}

// The hash is the index of the last change.
http::Response serviceWithHash(const ServiceRecord* service, const std::string& id) {
  if (service == nullptr) return errorResponse({http::ErrorCode::notFound, "unknown service ID: " + id});
  const std::string hash = hex64(service->changedAt.value);
  JsonText json;
  writeService(json, *service);
  std::string text = json.take();
  text.insert(text.size() - 1, ",\"ContentHash\":\"" + hash + '"');
  return http::jsonResponse(std::move(text)).with("X-Consul-ContentHash", hash);
}

void writeAgentHealth(JsonText& json, const ClusterState& state, const ServiceView& instance) {
  json.beginObject().field("AggregatedStatus",
                           aggregatedStatus(instance.status, isInMaintenance(state, instance)));
  json.key("Service");
  writeService(json, *instance.service);
  json.key("Checks").beginArray();
  const auto use = [&json](const CheckView& check) { writeCheck(json, check); };
  forChecksOfNode(state, instance.service->node, use);
  forChecksOf(*instance.service, use);
  json.endArray().endObject();
}

}  // namespace

void AgentHandler::addTo(http::Router& router) {
  const auto addRead = [&](const char* pattern, void (AgentHandler::*read)(http::Call&) const,
                           http::RequiredAccess need = http::RequiredAccess::read(AccessArea::Services)) {
    router.add({http::Method::get, pattern, std::move(need), 0,
                [this, read](http::Call& call) { (this->*read)(call); }});
  };
  addRead("/v1/agent/self", &AgentHandler::self);
  addRead("/v1/agent/members", &AgentHandler::members);
  addRead("/v1/agent/services", &AgentHandler::listServices);
  addRead("/v1/agent/checks", &AgentHandler::listChecks);
  addRead("/v1/agent/health/service/name/{name...}", &AgentHandler::healthByName,
          http::RequiredAccess::readService());
  const auto byId = http::RequiredAccess::byHandler(AccessRight::Read, "services:{name}=read");
  addRead("/v1/agent/health/service/id/{id...}", &AgentHandler::healthById, byId);
  addRead("/v1/agent/service/{id...}", &AgentHandler::showService, byId);
}

void AgentHandler::self(http::Call& call) const {
  const auto state = api_.reader.state();
  http::requireCluster(*state);
  call.responder.respond(
      http::jsonResponse(selfJson(*state, api_.local.node(), leaderAddress(api_, *state), options_)));
}

void AgentHandler::members(http::Call& call) const {
  const Parameters parameters(call.request.query);
  if (const std::string segment = parameters.text("segment"); !segment.empty() && segment != "_all")
    http::refuseRequest("Network segments are not supported; allowed is segment=_all");
  const bool large = http::isLargeMap(api_.reader.state()->nodes);
  http::respondWithList(api_, call.responder, large,
                        [this, wan = parameters.has("wan")](const ClusterState& state) {
                          return http::jsonResponse(membersJson(state, options_, wan));
                        });
}

void AgentHandler::listServices(http::Call& call) const {
  const std::string expression = parseFilter(Parameters(call.request.query)),
                    prefix = keyOnNode(api_.local.node().id, "");
  const bool slow = !expression.empty() || http::isLargeRange(api_.reader.state()->services, prefix);
  http::respondWithList(api_, call.responder, slow, [expression, prefix](const ClusterState& state) {
    Selection selection(expression, filter::serviceFields());
    JsonText json;
    json.beginObject();
    for (auto at = state.services.after(prefix); at && at->key.starts_with(prefix); ++at) {
      if (!selection.takes(*at->value)) continue;
      json.key(at->value->spec.id);
      writeService(json, *at->value);
    }
    return http::jsonResponse(json.endObject().take());
  });
}

// A request with the current hash is a blocking query on this node's own state.
void AgentHandler::showService(http::Call& call) const {
  const Parameters parameters(call.request.query);
  const auto find = [node = api_.local.node().id, id = call.path[0]](const ClusterState& state) {
    return findService(state, node, id);
  };
  const auto respond = [find, id = call.path[0], by = std::string(call.by)](const ClusterState& state) {
    const ServiceRecord* service = find(state);
    // Another service may take the ID during the wait.
    if (service != nullptr)
      http::requirePermission(by, state, http::serviceRule(AccessRight::Read, service->spec.service));
    return serviceWithHash(service, id);
  };
  const auto now = api_.reader.state();
  const ServiceRecord* present = find(*now);
  http::authorizeInstance(call, *now, AccessRight::Read, present);
  if (present == nullptr || parameters.text("hash") != hex64(present->changedAt.value))
    return call.responder.respond(respond(*now));
  const auto index = [find](const ClusterState& state) {
    const ServiceRecord* service = find(state);
    return service != nullptr ? service->changedAt : state.appliedIndex;
  };
  const Parameters waiting("stale&index=" + std::to_string(present->changedAt.value) +
                           "&wait=" + http::percentEncode(parameters.text("wait")));
  respondToRead(api_, call, waiting, {interestIn({http::Topic::Catalog}), index, respond});
}

void AgentHandler::listChecks(http::Call& call) const {
  const std::string expression = parseFilter(Parameters(call.request.query)),
                    prefix = keyOnNode(api_.local.node().id, "");
  const bool slow = !expression.empty() || http::isLargeRange(api_.reader.state()->services, prefix);
  http::respondWithList(api_, call.responder, slow, [this, expression, prefix](const ClusterState& state) {
    Selection selection(expression, filter::checkFields());
    JsonText json;
    json.beginObject();
    for (auto at = state.services.from(prefix); at && at->key.starts_with(prefix); ++at)
      forChecksOf(*at->value, [&](CheckView check) {
        const auto report = services_.lastReport(std::string(check.id));
        if (report && report->status == check.status) check.output = report->output;
        if (!selection.takes(check)) return;
        json.key(check.id);
        writeCheck(json, check);
      });
    return http::jsonResponse(json.endObject().take());
  });
}

void AgentHandler::healthByName(http::Call& call) const {
  const std::string node = api_.local.node().id;
  const auto respond = [node, service = call.path[0],
                        asText = asksForText(call.request)](const ClusterState& state) {
    std::vector<ServiceView> instances;
    for (const std::string& name : spellingsOf(state, service))
      for (ServiceView& instance : findInstances(state, {name, {}, node}))
        instances.push_back(std::move(instance));
    if (instances.empty())
      throw http::RequestError(http::ErrorCode::notFound, "ServiceName " + service + " Not Found");
    CheckStatus status = CheckStatus::Passing;
    bool maintenance = false;
    JsonText json;
    json.beginArray();
    for (const ServiceView& instance : instances) {
      status = worst(status, instance.status);
      maintenance |= isInMaintenance(state, instance);
      writeAgentHealth(json, state, instance);
    }
    return healthAs(asText, status, maintenance, json.endArray().take());
  };
  const auto state = api_.reader.state();
  const bool large =
      http::isLargeRange(state->services, keyOnNode(node, "")) && http::isLargeService(*state, call.path[0]);
  http::respondWithList(api_, call.responder, large, respond);
}

void AgentHandler::healthById(http::Call& call) const {
  const auto state = api_.reader.state();
  const std::string node = api_.local.node().id;
  const ServicePointer* service = state->services.find(keyOnNode(node, call.path[0]));
  http::authorizeInstance(call, *state, AccessRight::Read, service != nullptr ? service->get() : nullptr);
  if (service == nullptr || (*service)->ofNode())
    throw http::RequestError(http::ErrorCode::notFound, "ServiceId " + call.path[0] + " not found");
  const ServiceView instance{*service, worst(conditionOf(*state, node), checkedStatus(**service))};
  JsonText json;
  writeAgentHealth(json, *state, instance);
  call.responder.respond(
      healthAs(asksForText(call.request), instance.status, isInMaintenance(*state, instance), json.take()));
}

}  // namespace clusterkit::consul
