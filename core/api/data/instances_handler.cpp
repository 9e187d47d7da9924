// Changes service instances: PUT and DELETE /v1/services/{name}/{id}, and POST …/{id}/pass, warn and fail.
#include "api/common/check_origins.hpp"
#include "api/common/service_edit.hpp"
#include "api/common/service_message.hpp"
#include "api/common/service_permissions.hpp"
#include "api/common/stalled_node.hpp"
#include "api/data/hidden_targets.hpp"
#include "api/data/instance_node.hpp"
#include "api/data/routes.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "cluster/model/service_maintenance.hpp"
#include "cluster/model/service_moves.hpp"
#include "http/common/client_headers.hpp"
#include "services/spec/check_target.hpp"
#include "services/spec/no_result.hpp"

namespace clusterkit::http {
namespace {

// Returns 0 if the request names no run.
std::uint64_t runIn(const Request& request) {
  const std::string* text = request.headers.find(kRunHeader);
  if (text == nullptr) return 0;
  const std::uint64_t run = parseHex64(*text).value_or(0);
  if (run == 0)
    refuseRequest(std::string(kRunHeader) +
                  " must have 1 to 16 hexadecimal digits that are not all 0, but is " + inQuotes(*text));
  return run;
}

// Returns the run for a command, which is 0 while the cluster cannot record runs.
std::uint64_t recordedRun(const Request& request, const ClusterState& state) {
  const std::uint64_t run = runIn(request);
  return state.level >= kServiceRunsLevel ? run : 0;
}

// The instance is on another node if that node served an earlier attempt, or if it has moved already.
std::string instanceJson(const ClusterState& state, const NodeId& node, const std::string& name,
                         const std::string& id) {
  const ServicePointer* here = state.services.find(keyOnNode(node, id));
  const auto found = here != nullptr ? std::vector{*here} : instancesElsewhere(state, node, name, id);
  if (found.size() != 1)
    throw RequestError(ErrorCode::notFound, "service " + id + " was removed concurrently from node " + node);
  const ServicePointer& service = found.front();
  JsonText json;
  writeService(json, state, {service, worst(conditionOf(state, service->node), checkedStatus(*service))});
  return json.take();
}

bool takesReports(const ServiceCheck& check) {
  return check.spec.kind == CheckKind::Ttl && !isMaintenance(check.spec.id);
}

// Returns the check to which a report without a check's id applies.
std::string onlyTtlOf(const ServiceRecord& service) {
  std::string found;
  for (const ServiceCheck& check : service.checks) {
    if (!takesReports(check)) continue;
    if (!found.empty())
      refuseRequest("service " + service.spec.id +
                    " has several checks with a time to live: name one with ?check=");
    found = check.spec.id;
  }
  if (found.empty()) refuseRequest("service " + service.spec.id + " has no check with a time to live");
  return found;
}

void requireRegistrable(const ClusterState& state, const ServiceApi& services, const ServiceRecord& service) {
  const std::string& id = service.spec.id;
  const ServiceRecord* present = findService(state, service.node, id);
  if (present != nullptr && present->spec.service != service.spec.service)
    throw RequestError(
        ErrorCode::conflict,
        "id " + id + " on node " + service.node + " is taken by service " + present->spec.service,
        Applied::no);
  if (const std::string refusal = services.refusalOf(service); !refusal.empty())
    refuseRequest("service " + id + ": " + refusal);
}

void registerInstance(const Cluster& api, ServiceApi& services, Call& call) {
  const Query query(call.request.query, {"node"});
  const JsonBody body(jsonIn(call.request));
  const auto state = api.reader.state();
  const std::string& name = call.path[0];
  const std::string id =
      body.flag("cluster_wide") == true ? storedId(*state, name, call.path[1]) : call.path[1];
  ServiceRecord service = parseService(body, query.text("node").value_or(api.local.node().id), name, id);
  if (std::string fault = checkService(service); !fault.empty()) refuseRequest(std::move(fault));
  checkRegistration(service.spec);
  clearWildcardAddress(service);
  if (const std::uint64_t run = recordedRun(call.request, *state); run != 0) service.runs = {run};
  // The host must not change when the instance moves.
  if (service.clusterWide && service.spec.address.empty()) service.spec.address = hostOf(*state, service);
  if (!query.has("node")) placeRegistration(*state, call, service);
  authorizeRegistration(call, *state, service);
  restoreHiddenTargets(*state, call, service);
  requireRegistrable(*state, services, service);
  recordOrigins(api, services, call.request, service.node, service.checks);
  for (const ServiceCheck& check : service.checks)
    if (hasHiddenParts(check.spec)) services.warnOfHiddenTarget(service, check.spec);
  const auto respond = [&api, node = service.node, name, id](const Outcome&) {
    return jsonResponse(instanceJson(*api.reader.state(), node, name, id));
  };
  proposeWith(api, call, writeOptionsByRequest(call), RegisterService{std::move(service)}, respond);
}

void deregisterInstance(const Cluster& api, Call& call) {
  const auto state = api.reader.state();
  const Query query(call.request.query, {"node"});
  requireCurrentOwners(call, *state);
  requireCluster(*state);
  const auto [node, name, id] = namedInstance(api, *state, call, query.text("node"));
  const ServiceRecord* present = findService(*state, node, id);
  // With an Idempotency-Key, an earlier attempt of this request may have removed the service.
  const std::string* key = call.request.headers.find("Idempotency-Key");
  if (key == nullptr || present != nullptr) requireInstance(*state, node, name, id);
  const auto respond = [node, name, id](const Outcome& outcome) {
    JsonText json;
    json.beginObject().field("service", name).field("id", id).field("node", node);
    json.field("index", outcome.index.value).endObject();
    return jsonResponse(json.take());
  };
  const bool mayMove = present != nullptr && present->clusterWide && !query.has("node") &&
                       state->level >= kMovedDeregistrationLevel;
  proposeWith(api, call, writeOptionsByRequest(call),
              DeregisterService{node, id, mayMove ? name : "", recordedRun(call.request, *state)}, respond);
}

Response reportResponse(const std::string& check, CheckStatus status) {
  JsonText json;
  json.beginObject().field("check", check).field("status", toString(status)).endObject();
  return jsonResponse(json.take());
}

// Moves a cluster-wide instance from a node that is down to this one. Only the reported check has a result.
void takeOverInstance(const Cluster& api, const ServiceApi& services, Call& call, ServiceRecord service,
                      const SetCheckStatuses::Change& report) {
  // Each report would otherwise cost a log entry that is refused.
  if (hasTakenIds(*api.reader.state(), api.local.node().id, service))
    throw RequestError(
        ErrorCode::unavailable,
        "service " + service.spec.id + " belongs to node " + service.node +
            ", which is not up, and this node uses its ID or that of a check; try another node",
        Applied::no);
  assignToNode(service, api.local.node().id);
  service.movedChecks.clear();
  for (ServiceCheck& check : service.checks) {
    const bool reported = check.spec.id == report.check;
    if (reported && !takesReports(check))
      throw RequestError(ErrorCode::notFound, "check " + report.check + " has no time to live", Applied::no);
    if (isMaintenance(check.spec.id)) continue;
    check.status = reported ? report.status : CheckStatus::Critical;
    check.output = reported ? cutUtf8(report.output, kMaxCheckOutput) : std::string(kNoResultYet);
  }
  requireRegistrable(*api.reader.state(), services, service);
  const std::uint64_t expected = service.changedAt.value;
  const auto respond = [report](const Outcome& outcome) {
    if (outcome.code == OutcomeCode::VersionConflict)
      throw RequestError(ErrorCode::unavailable, outcome.message + "; try again", Applied::no);
    if (!outcome.applied()) throw RequestError(errorOf(outcome));
    return reportResponse(report.check, report.status);
  };
  api.proposer.propose(RegisterService{std::move(service), expected}, withoutKey(call),
                       answerTo<Outcome>(call.responder, respond));
}

// A cluster-wide instance may move while a report is on its way. 404 would tell the client that it is gone.
facade::Callback<CheckStatus> retriedAfterMove(facade::Callback<CheckStatus> done) {
  return [done = std::move(done)](facade::Answer<CheckStatus> response) {
    if (response || response.failure().kind != facade::FailureKind::NotFound)
      return done(std::move(response));
    done(facade::Failure{facade::FailureKind::Unavailable, "the instance has just left its node; try again"});
  };
}

void reportToCheck(const Cluster& api, ServiceApi& services, Call& call, CheckStatus status) {
  const Query query(call.request.query, {"check", "note", "node"});
  const auto state = api.reader.state();
  requireCluster(*state);
  const NodeId self = api.local.node().id;
  const auto [node, name, id] = namedInstance(api, *state, call, query.text("node"));
  const ServiceRecord& service = requireInstance(*state, node, name, id);
  if (isClosed(service))
    throw RequestError(ErrorCode::notFound,
                       "service " + id + " has deregistered during its maintenance; register it again",
                       Applied::no);
  const auto asked = query.text("check");
  if (asked && !hasCheck(service, *asked))
    throw RequestError(ErrorCode::notFound, "service " + id + " has no check " + *asked, Applied::no);
  CheckReport report{{asked ? *asked : onlyTtlOf(service), status, query.text("note").value_or("")},
                     runIn(call.request)};
  if (node != self && !runsChecks(*state, node)) {
    if (service.clusterWide) return takeOverInstance(api, services, call, service, report);
    throw RequestError(ErrorCode::unavailable,
                       "service " + id + " belongs to node " + node +
                           ", which is not up; only a cluster-wide instance moves to another node",
                       Applied::no);
  }
  const auto respond = [&api, check = report.check, mayMove = service.clusterWide](CheckStatus now) {
    if (mayMove) requireNotCutOff(api);  // The other nodes may have taken the instance over.
    return reportResponse(check, now);
  };
  facade::Callback<CheckStatus> done = answerTo<CheckStatus>(call.responder, respond);
  if (service.clusterWide && takesReports(*findCheck(*state, node, report.check)))
    done = retriedAfterMove(std::move(done));
  if (node != self) return services.forwardReport(node, std::move(report), std::move(done));
  services.reportCheck(std::move(report), clusterDeadline(), std::move(done));
}

}  // namespace

void addInstancesRoutes(Router& router, const Backends& backends) {
  const Cluster& api = backends.cluster;
  ServiceApi& services = backends.services;
  const std::string instance = "/v1/services/{name}/{id}";
  const RequiredAccess write = RequiredAccess::writeService();
  router.add({Method::put, instance, write, kMaxServiceBytes,
              [&api, &services](Call& call) { registerInstance(api, services, call); }});
  router.add({Method::del, instance, write, 0, [&api](Call& call) { deregisterInstance(api, call); }});
  const RequiredAccess renews = write.withoutRateLimit();
  const auto reports = [&api, &services](CheckStatus status) {
    return [&api, &services, status](Call& call) { reportToCheck(api, services, call, status); };
  };
  router.addUrgent({Method::post, instance + "/pass", renews, 0, reports(CheckStatus::Passing)});
  router.addUrgent({Method::post, instance + "/warn", renews, 0, reports(CheckStatus::Warning)});
  router.addUrgent({Method::post, instance + "/fail", renews, 0, reports(CheckStatus::Critical)});
}

}  // namespace clusterkit::http
