#include "consul/registration_handler.hpp"

#include <algorithm>

#include "api/common/caller_permissions.hpp"
#include "api/common/check_origins.hpp"
#include "api/common/endpoint_call.hpp"
#include "api/common/service_edit.hpp"
#include "api/common/service_permissions.hpp"
#include "base/text.hpp"
#include "cluster/model/services.hpp"
#include "consul/wire/check_fields.hpp"
#include "consul/wire/errors.hpp"
#include "consul/wire/parameters.hpp"
#include "consul/wire/registration.hpp"
#include "consul/writes.hpp"

namespace clusterkit::consul {
namespace {

constexpr std::size_t kAgentBytes = 128 * 1024;

// Old clients write with GET, which a page of any site can make a browser send. Only browsers send these
// headers.
void requireProgram(const http::Request& request) {
  if (request.method != http::Method::get) return;
  for (const char* header : {"Origin", "Referer", "Sec-Fetch-Site"})
    if (request.headers.find(header) != nullptr)
      throw http::RequestError(http::ErrorCode::forbidden, "a browser may change nothing by GET; use PUT");
}

// Adds the route for PUT, and for GET, which old clients use.
void addChange(http::Router& router, const std::string& path, const http::Endpoint& change) {
  const auto run = [change](http::Call& call) {
    requireProgram(call.request);
    change(call);
  };
  // A report renews the TTL of a check, on which sessions may depend.
  const bool urgent = path.starts_with("check/") && path.find("register") == std::string::npos;
  http::RequiredAccess writes =
      path == "maintenance" ? http::RequiredAccess::write(AccessArea::Services)
                            : http::RequiredAccess::byHandler(AccessRight::Write, "services:{name}=write");
  if (urgent) writes = writes.withoutRateLimit();
  router.add({http::Method::put, "/v1/agent/" + path, writes, kAgentBytes, run, urgent});
  router.add({http::Method::get, "/v1/agent/" + path, writes, 0, run, urgent});
}

http::Response done() {
  http::Response response;
  response.contentType = http::kPlainText;
  return response;
}

http::Response doneOrError(const Outcome& outcome) {
  requireApplied(outcome);
  return done();
}

[[noreturn]] void unknown(const std::string& what, const std::string& id) {
  throw http::RequestError(http::ErrorCode::notFound, "Unknown " + what + " ID \"" + id + "\"");
}

// Clients register again when they read one of these two messages. The first is that of newer versions of
// Consul.
std::string withoutTtl(const ClusterState& state, const NodeId& node, const std::string& check) {
  const std::string gone =
      findCheck(state, node, check) == nullptr ? "Unknown check ID \"" + check + "\": " : "";
  return gone + "CheckID \"" + check + "\" does not have associated TTL";
}

// An empty `id` attaches the check to the node. Also throws if there is no such instance.
void authorizeCheck(http::Call& call, const ClusterState& state, const NodeId& node, const std::string& id,
                    const ServiceCheck& check) {
  if (id.empty()) return http::authorize(call, state, http::serviceRule(AccessRight::Write, {}));
  const ServiceRecord* present = findService(state, node, id);
  http::authorizeInstance(call, state, AccessRight::Write, present);
  if (present == nullptr) fail("ServiceID \"" + id + "\" does not exist");
  http::authorizeRegistration(call, state, {.node = node, .spec = present->spec, .checks = {check}});
}

}  // namespace

void RegistrationHandler::addTo(http::Router& router) {
  using http::Call;
  const auto reports = [this](CheckStatus status) {
    return [this, status](Call& call) { report(call, status, Parameters(call.request.query).text("note")); };
  };
  addChange(router, "service/register", [this](Call& call) { registerService(call); });
  addChange(router, "service/deregister/{id...}", [this](Call& call) { deregisterService(call); });
  addChange(router, "service/maintenance/{id...}",
            [this](Call& call) { setMaintenance(call, call.path[0]); });
  addChange(router, "maintenance", [this](Call& call) { setMaintenance(call, ""); });
  addChange(router, "check/register", [this](Call& call) { registerCheck(call); });
  addChange(router, "check/deregister/{id...}", [this](Call& call) { deregisterCheck(call); });
  addChange(router, "check/update/{id...}", [this](Call& call) { updateCheck(call); });
  addChange(router, "check/pass/{id...}", reports(CheckStatus::Passing));
  addChange(router, "check/warn/{id...}", reports(CheckStatus::Warning));
  addChange(router, "check/fail/{id...}", reports(CheckStatus::Critical));
}

// Clients expect 500 if script checks are disabled.
void RegistrationHandler::requireRunnable(const ServiceRecord& service) const {
  const std::string refusal = services_.refusalOf(service);
  if (refusal.empty()) return;
  const auto isScript = [](const ServiceCheck& check) { return check.spec.kind == CheckKind::Script; };
  if (std::any_of(service.checks.begin(), service.checks.end(), isScript)) fail(refusal);
  http::refuseRequest(refusal);
}

void RegistrationHandler::registerService(http::Call& call) const {
  IgnoredFields ignored;
  ServiceRecord service = parseAgentService(RequestFields(call.request.body), api_.local.node().id, ignored);
  http::authorizeRegistration(call, *api_.reader.state(), service);
  requireRunnable(service);
  http::recordOrigins(api_, services_, call.request, service.node, service.checks);
  log_.logOnce("service " + inQuotes(service.spec.id), ignored);
  if (Parameters(call.request.query).flag("replace-existing-checks") &&
      findService(*api_.reader.state(), service.node, service.spec.id) != nullptr)
    return edit(call.responder, optionsFor(call), service.spec.id,
                [service](ServiceRecord& record) { record = service; });
  propose(api_, call, RegisterService{service}, doneOrError);
}

void RegistrationHandler::deregisterService(http::Call& call) const {
  const std::string id = call.path[0];
  const auto state = api_.reader.state();
  const ServiceRecord* present = findService(*state, api_.local.node().id, id);
  http::authorizeInstance(call, *state, AccessRight::Write, present);
  http::requireCurrentOwners(call, *state);
  if (present == nullptr && !http::writesAllServices(call, *state)) unknown("service", id);
  if (present != nullptr && present->fixed)
    fail("service " + id + " is in the configuration of this node: change it there");
  propose(api_, call, DeregisterService{api_.local.node().id, id}, [id](const Outcome& outcome) {
    if (outcome.code == OutcomeCode::NotFound) unknown("service", id);
    return doneOrError(outcome);
  });
}

void RegistrationHandler::registerCheck(http::Call& call) const {
  const RequestFields fields(call.request.body);
  const std::string name = fields.text("Name");
  if (name.empty()) http::refuseRequest("Missing check name");
  IgnoredFields ignored;
  ServiceCheck check = parseAgentCheck(fields, name, ignored);
  const std::string service = fields.text("ServiceID");
  authorizeCheck(call, *api_.reader.state(), api_.local.node().id, service, check);
  http::recordOrigins(api_, services_, call.request, api_.local.node().id, {&check, 1});
  log_.logOnce("check " + inQuotes(check.spec.id), ignored);
  edit(call.responder, optionsFor(call), service, [this, check](ServiceRecord& record) {
    requireChangeable(record, check.spec.id);
    attachCheck(record, check);
    requireRunnable(record);
  });
}

void RegistrationHandler::deregisterCheck(http::Call& call) const {
  const std::string id = call.path[0];
  const auto state = api_.reader.state();
  const ServiceRecord* owner = http::ownerOfCheck(*state, api_.local.node().id, id);
  http::authorizeInstance(call, *state, AccessRight::Write, owner);
  if (owner == nullptr) unknown("check", id);
  edit(call.responder, optionsFor(call), owner->spec.id, [id](ServiceRecord& record) {
    requireChangeable(record, id);
    dropCheck(record, id);
  });
}

void RegistrationHandler::updateCheck(http::Call& call) const {
  const RequestFields fields(call.request.body);
  fields.refuseMeaningful("Status Output Note");
  const auto status = parseStatus(fields);
  if (!status) http::refuseRequest("Invalid check status: ''");
  report(call, *status, fields.text(fields.isSet("Output") ? "Output" : "Note"));
}

void RegistrationHandler::report(http::Call& call, CheckStatus status, std::string output) const {
  const std::string id = call.path[0];
  const auto words = [this, id] { return withoutTtl(*api_.reader.state(), api_.local.node().id, id); };
  const auto state = api_.reader.state();
  const ServiceRecord* owner = http::ownerOfCheck(*state, api_.local.node().id, id);
  http::authorizeInstance(call, *state, AccessRight::Write, owner);
  if (owner == nullptr) http::requireCurrentState(call);
  if (owner == nullptr && !http::writesAllServices(call, *state))
    throw http::RequestError(http::ErrorCode::notFound, words(), http::Applied::no);
  auto respond = http::answerTo<CheckStatus>(call.responder, [](CheckStatus) { return done(); });
  services_.reportCheck({{id, status, std::move(output)}}, responseDeadline(),
                        whenNotFound(std::move(respond), words));
}

void RegistrationHandler::setMaintenance(http::Call& call, const std::string& service) const {
  const Parameters parameters(call.request.query);
  if (parameters.text("enable").empty()) http::refuseRequest("Missing value for enable: true or false");
  const auto state = api_.reader.state();
  http::authorizeInstance(call, *state, AccessRight::Write,
                          findService(*state, api_.local.node().id, service));
  edit(call.responder, optionsFor(call), service,
       [reason = parameters.text("reason"), enable = parameters.flag("enable")](ServiceRecord& record) {
         http::setMaintenance(record, enable, reason);
       });
}

void RegistrationHandler::edit(http::Responder& responder, const facade::WriteOptions& options,
                               const std::string& service, const Edit& change) const {
  const auto changed = [node = api_.local.node().id, service, change,
                        by = options.by](const ClusterState& state) {
    const ServiceRecord* present = findService(state, node, service);
    if (present == nullptr && !service.empty()) unknown("service", service);
    ServiceRecord record = present != nullptr ? *present : ServiceRecord{};
    // A retry may find another service under this ID.
    http::requirePermission(by, state, http::serviceRule(AccessRight::Write, record.spec.service));
    record.node = node;
    change(record);
    record.changedAt = present != nullptr ? present->changedAt : LogIndex();  // `change` may replace it.
    return record;
  };
  http::editService(api_, responder, options,
                    {changed, [](const Outcome& outcome) { return doneOrError(outcome); }});
}

}  // namespace clusterkit::consul
