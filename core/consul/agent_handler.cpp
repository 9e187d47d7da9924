#include "consul/agent_handler.hpp"

#include "api/common/api_answers.hpp"
#include "cluster/model/services.hpp"
#include "consul/reads.hpp"
#include "consul/selection.hpp"
#include "consul/status_handler.hpp"
#include "consul/wire/catalog.hpp"
#include "consul/wire/checks.hpp"

namespace clusterkit::consul {
namespace {

// As load balancers ask for it: the status code says how the service is.
http::Response healthAs(CheckStatus status, std::string json, bool asText) {
  http::Response response =
      asText ? http::jsonResponse(std::string(toString(status))) : http::jsonResponse(std::move(json));
  if (asText) response.contentType = http::kPlainText;
  response.status = status == CheckStatus::Passing ? 200 : status == CheckStatus::Warning ? 429 : 503;
  return response;
}

void writeAgentHealth(JsonText& json, const ClusterState& state, const ServiceView& instance) {
  json.beginObject().field("AggregatedStatus", toString(instance.status)).key("Service");
  writeService(json, *instance.service);
  json.key("Checks").beginArray();
  const auto use = [&json](const CheckView& check) { writeCheck(json, check); };
  forChecksOfNode(state, instance.service->node, use);
  forChecksOf(*instance.service, use);
  json.endArray().endObject();
}

}  // namespace

void AgentHandler::addTo(http::Router& router) {
  const auto addRead = [&](const char* pattern, void (AgentHandler::*read)(http::Call&) const) {
    router.add({http::Method::get, pattern, http::RequiredAccess::read(AccessArea::Services), 0,
                [this, read](http::Call& call) { (this->*read)(call); }});
  };
  addRead("/v1/agent/self", &AgentHandler::self);
  addRead("/v1/agent/members", &AgentHandler::members);
  addRead("/v1/agent/services", &AgentHandler::listServices);
  addRead("/v1/agent/checks", &AgentHandler::listChecks);
  addRead("/v1/agent/health/service/name/{name...}", &AgentHandler::healthByName);
  addRead("/v1/agent/health/service/id/{id...}", &AgentHandler::healthById);
  addRead("/v1/agent/service/{id...}", &AgentHandler::showService);
}

// Every value at the top is an object: clients decode a map of maps.
void AgentHandler::self(http::Call& call) const {
  const auto state = api_.reader.state();
  http::requireCluster(*state);
  const facade::NodeView view = api_.local.node();
  const CatalogNode node = findCatalogNode(*state, view.id).value_or(CatalogNode{"", view.id, "", {}});
  constexpr std::uint64_t kShortestTtl = 10'000'000'000;
  JsonText json;
  json.beginObject().key("Config").beginObject();
  json.field("Datacenter", options_.datacenter).field("NodeName", node.name).field("NodeID", node.id);
  json.flag("Server", true)
      .field("Version", options_.version)
      .field("SessionTTLMin", kShortestTtl)
      .endObject();
  json.key("Coord").beginObject().endObject().key("DebugConfig").beginObject().endObject();
  json.key("Member");
  writeMember(json, node, node.name, NodeStatus::Active);
  json.key("Meta").beginObject();
  for (const auto& [name, value] : node.meta) json.field(name, value);
  json.endObject().key("Stats").beginObject().key("consul").beginObject();
  json.field("leader_addr", leaderAddress(api_, *state)).endObject().endObject().endObject();
  call.responder.respond(http::jsonResponse(json.take()));
}

void AgentHandler::writeMember(JsonText& json, const CatalogNode& node, const std::string& name,
                               NodeStatus status) const {
  constexpr std::uint64_t kAlive = 1, kLeft = 3, kFailed = 4;
  json.beginObject().field("Name", name).field("Addr", node.address).field("Port", std::uint64_t{node.port});
  json.key("Tags")
      .beginObject()
      .field("role", "consul")
      .field("dc", options_.datacenter)
      .field("id", node.id)
      .endObject();
  json.field("Status", isLive(status) ? kAlive : status == NodeStatus::Left ? kLeft : kFailed).endObject();
}

void AgentHandler::members(http::Call& call) const {
  const bool wide = Parameters(call.request.query).has("wan");
  const auto state = api_.reader.state();
  JsonText json;
  json.beginArray();
  for (const auto& node : state->nodes) {
    const CatalogNode view = *findCatalogNode(*state, node.key);
    writeMember(json, view, wide ? view.name + "." + options_.datacenter : view.name, node.value->status);
  }
  call.responder.respond(http::jsonResponse(json.endArray().take()));
}

void AgentHandler::listServices(http::Call& call) const {
  Selection selection(filterIn(Parameters(call.request.query)), filter::serviceFields());
  const auto state = api_.reader.state();
  const std::string prefix = keyOnNode(api_.local.node().id, "");
  JsonText json;
  json.beginObject();
  for (auto at = state->services.after(prefix); at && at->key.starts_with(prefix); ++at) {
    if (!selection.takes(*at->value)) continue;
    json.key(at->value->spec.id);
    writeService(json, *at->value);
  }
  call.responder.respond(http::jsonResponse(json.endObject().take()));
}

void AgentHandler::showService(http::Call& call) const {
  const auto state = api_.reader.state();
  const ServiceRecord* service = findService(*state, api_.local.node().id, call.path[0]);
  if (service == nullptr)
    throw http::RequestError(http::ErrorCode::notFound, "unknown service ID: " + call.path[0]);
  JsonText json;
  writeService(json, *service);
  call.responder.respond(http::jsonResponse(json.take()));
}

void AgentHandler::listChecks(http::Call& call) const {
  Selection selection(filterIn(Parameters(call.request.query)), filter::checkFields());
  const auto state = api_.reader.state();
  const std::string prefix = keyOnNode(api_.local.node().id, "");
  JsonText json;
  json.beginObject();
  for (auto at = state->services.from(prefix); at && at->key.starts_with(prefix); ++at)
    forChecksOf(*at->value, [&](CheckView check) {
      const auto report = services_.lastReport(std::string(check.id));
      if (report && report->status == check.status) check.output = report->output;
      if (!selection.takes(check)) return;
      json.key(check.id);
      writeCheck(json, check);
    });
  call.responder.respond(http::jsonResponse(json.endObject().take()));
}

void AgentHandler::healthByName(http::Call& call) const {
  const auto state = api_.reader.state();
  const std::string node = api_.local.node().id;
  const auto instances = findInstances(*state, {call.path[0], {}, node});
  if (instances.empty())
    throw http::RequestError(http::ErrorCode::notFound, "ServiceName " + call.path[0] + " not found");
  CheckStatus status = CheckStatus::Passing;
  JsonText json;
  json.beginArray();
  for (const ServiceView& instance : instances) {
    status = worst(status, instance.status);
    writeAgentHealth(json, *state, instance);
  }
  const bool asText = Parameters(call.request.query).text("format") == "text";
  call.responder.respond(healthAs(status, json.endArray().take(), asText));
}

void AgentHandler::healthById(http::Call& call) const {
  const auto state = api_.reader.state();
  const std::string node = api_.local.node().id;
  const ServicePointer* service = state->services.find(keyOnNode(node, call.path[0]));
  if (service == nullptr || (*service)->ofNode())
    throw http::RequestError(http::ErrorCode::notFound, "ServiceId " + call.path[0] + " not found");
  const CheckStatus status = worst(conditionOf(*state, node), checkedStatus(**service));
  JsonText json;
  writeAgentHealth(json, *state, {*service, status});
  const bool asText = Parameters(call.request.query).text("format") == "text";
  call.responder.respond(healthAs(status, json.take(), asText));
}

}  // namespace clusterkit::consul
