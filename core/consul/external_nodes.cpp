#include "consul/external_nodes.hpp"

#include <algorithm>
#include <cctype>

#include "api/common/caller_permissions.hpp"
#include "api/common/endpoint_call.hpp"
#include "api/common/service_permissions.hpp"
#include "base/text.hpp"
#include "cluster/model/services.hpp"
#include "consul/wire/check_fields.hpp"
#include "consul/wire/errors.hpp"
#include "consul/wire/node_names.hpp"
#include "consul/wire/registration.hpp"
#include "consul/writes.hpp"

namespace clusterkit::consul {
namespace {

constexpr std::size_t kCatalogBytes = 128 * 1024;

// The token of the request applies; one in the body is ignored.
constexpr const char* kCatalogFields = "Node Address Datacenter Token WriteRequest ";

bool isNodeUuid(std::string text) {
  std::ranges::replace_if(
      text, [](unsigned char c) { return std::isxdigit(c) != 0; }, '0');
  return text == "00000000-0000-0000-0000-000000000000";
}

// Consul would give the other node this name, and drop its services.
void requireOwnUuid(const ClusterState& state, const ServiceRecord& node) {
  if (!isNodeUuid(node.nodeUuid))
    http::refuseRequest("Bad node ID: " + inQuotes(node.nodeUuid) + " is no UUID");
  // The record of a node comes before those of its services.
  for (auto at = state.services.begin(); at; at = state.services.from(at->value->node + '\1'))
    if (at->value->node != node.node && equalsIgnoreCase(at->value->nodeUuid, node.nodeUuid))
      http::refuseRequest("Bad node ID: node " + at->value->node + " has it; deregister that node first");
}

// Returns nothing for a member of the cluster, which describes itself.
std::optional<ServiceRecord> parseExternalNode(const RequestFields& fields, const ClusterState& state,
                                               const std::string& name) {
  if (state.findNode(name) != nullptr) return std::nullopt;
  const ServiceRecord* present = findService(state, name, "");
  if (present != nullptr && fields.flag("SkipNodeUpdate")) {
    ServiceRecord node = *present;
    node.checks.clear();  // apply adds the checks that the node has by then
    return node;
  }
  ServiceRecord node;
  node.node = name;
  node.external = true;
  node.spec.address = fields.text("Address");
  if (node.spec.address.empty() && !fields.flag("SkipNodeUpdate"))
    http::refuseRequest("Must provide address if SkipNodeUpdate is not set");
  node.spec.meta = fields.map("NodeMeta").textMap();
  if (fields.isSet("TaggedAddresses"))
    for (const auto& [tag, address] : fields.map("TaggedAddresses").textMap())
      node.taggedAddresses.push_back({tag, address});
  if (fields.isSet("ID")) node.nodeUuid = fields.text("ID");
  if (!node.nodeUuid.empty() && (present == nullptr || present->nodeUuid != node.nodeUuid))
    requireOwnUuid(state, node);
  return node;
}

// Returns the registered service for a request that has only checks. Apply adds the checks that it has by
// then.
ServiceRecord presentService(const ClusterState& state, const std::string& node, const std::string& id) {
  const ServiceRecord* present = findService(state, node, id);
  if (present == nullptr)
    fail("failed inserting check: Missing service registration on node \"" + node + "\" for \"" + id + '"');
  ServiceRecord service = *present;
  std::erase_if(service.checks, [](const ServiceCheck& check) { return check.spec.attached; });
  return service;
}

ServiceRecord parseCatalogService(const RequestFields& fields, const ClusterState& state,
                                  const std::string& node, IgnoredFields& ignored) {
  ServiceRecord service = parseAgentService(fields, node, ignored);
  if (!service.checks.empty())
    http::refuseRequest(
        "Service has checks; allowed are Check and Checks beside it, or /v1/agent/service/register");
  // Go clients send zeros for unset weights.
  if (!fields.isSet("Weights")) service.passingWeight = service.warningWeight = 1;
  service.external = state.findNode(node) == nullptr;
  if (findService(state, node, service.spec.id) != nullptr)
    service.checks = presentService(state, node, service.spec.id).checks;
  return service;
}

RegisterService parseCommand(const RequestFields& fields, const ClusterState& state, IgnoredFields& ignored) {
  ignored.refuseOthers(fields, std::string(kCatalogFields) +
                                   "ID TaggedAddresses NodeMeta SkipNodeUpdate Service Check Checks");
  const std::string name = spellingOfNode(state, fields.text("Node"));
  if (name.empty()) http::refuseRequest("Must provide node");
  std::optional<ServiceRecord> node = parseExternalNode(fields, state, name), service;
  if (const auto described = fields.object("Service"))
    service = parseCatalogService(*described, state, name, ignored);
  std::vector<RequestFields> checks = fields.objects("Checks");
  if (auto one = fields.object("Check")) checks.push_back(*std::move(one));
  for (const RequestFields& check : checks) {
    // A member runs its checks itself, and would not adopt the status in this request.
    if (!node) http::refuseRequest("node " + name + " is a member of the cluster; register its checks there");
    if (const std::string on = check.text("Node"); !on.empty() && !equalsIgnoreCase(on, name))
      http::refuseRequest("check node \"" + on + "\" does not match node \"" + name + '"');
    const std::string of = check.text("ServiceID");
    if (!of.empty() && !service) service = presentService(state, name, of);
    if (!of.empty() && service->spec.id != of)
      http::refuseRequest("checks of the services \"" + service->spec.id + "\" and \"" + of +
                          "\"; allowed is one service in a request");
    attachCheck(of.empty() ? *node : *service, parseReportedCheck(check, ignored));
  }
  if (!node && !service)
    http::refuseRequest("node " + name + " is a member of the cluster, and there is no Service");
  if (!service) return {*std::move(node)};
  return {*std::move(service), std::nullopt, std::move(node)};
}

// Returns whether registering `node` would change nothing. Apply keeps the checks that the node has.
bool isKnownDescription(const ClusterState& state, const ServiceRecord& node) {
  const ServiceRecord* present = findService(state, node.node, "");
  if (present == nullptr || !node.checks.empty()) return false;
  ServiceRecord described = *present;
  described.checks.clear();
  return sameDefinition(described, node);
}

// A caller with the permission for one service may repeat the description of its node, but not change it.
void authorizeCatalogEntry(http::Call& call, const ClusterState& state, RegisterService& command) {
  http::authorizeRegistration(call, state, command.service);
  if (!command.externalNode || http::writesAllServices(call, state)) return;
  if (!isKnownDescription(state, *command.externalNode))
    http::requirePermission(call.by, state, http::serviceRule(AccessRight::Write, {}));
  command.externalNode.reset();
}

}  // namespace

void ExternalNodes::addTo(http::Router& router) {
  const http::RequiredAccess writes =
      http::RequiredAccess::byHandler(AccessRight::Write, "services:{name}=write");
  router.add({http::Method::put, "/v1/catalog/register", writes, kCatalogBytes,
              [this](http::Call& call) { add(call); }});
  router.add({http::Method::put, "/v1/catalog/deregister", writes, kCatalogBytes,
              [this](http::Call& call) { remove(call); }});
}

void ExternalNodes::add(http::Call& call) const {
  const RequestFields fields(call.request.body);
  requireDatacenter(fields.text("Datacenter"), datacenter_);
  const auto state = api_.reader.state();
  IgnoredFields ignored;
  RegisterService command;
  try {
    command = parseCommand(fields, *state, ignored);
  } catch (const http::RequestError&) {
    http::authorizeInstance(call, *state, AccessRight::Write, nullptr);
    http::requireCurrentState(call);  // even a 400 may depend on what is registered
    throw;
  }
  authorizeCatalogEntry(call, *state, command);
  // A node that only this member does not know yet must not be described again.
  if (fields.flag("SkipNodeUpdate") && command.service.external &&
      findService(*state, command.service.node, "") == nullptr)
    http::requireCurrentState(call);
  log_.logOnce("node " + inQuotes(command.service.node), ignored);
  propose(api_, call, std::move(command), [](const Outcome& outcome) {
    requireApplied(outcome);
    return sayTrue();
  });
}

void ExternalNodes::remove(http::Call& call) const {
  const RequestFields fields(call.request.body);
  // A misspelled ServiceID would deregister the whole node.
  fields.allowOnly(std::string(kCatalogFields) + "ServiceID CheckID");
  requireDatacenter(fields.text("Datacenter"), datacenter_);
  const auto state = api_.reader.state();
  const std::string node = spellingOfNode(*state, fields.text("Node"));
  const std::string service = fields.text("ServiceID"), check = fields.text("CheckID");
  if (node.empty()) http::refuseRequest("Must provide node");
  const auto respond = [](const Outcome& outcome) {
    if (!outcome.applied() && outcome.code != OutcomeCode::NotFound) fail(outcome.message);
    return sayTrue();
  };
  // Deregistering an unknown check succeeds without a proposal.
  if (!check.empty()) http::requireCurrentState(call);
  http::requireCurrentOwners(call, *state);
  const ServiceRecord* owner =
      check.empty() ? findService(*state, node, service) : http::ownerOfCheck(*state, node, check);
  if (check.empty() && service.empty())
    http::authorize(call, *state, http::serviceRule(AccessRight::Write, {}));
  http::authorizeInstance(call, *state, AccessRight::Write, owner);
  if (owner == nullptr && !http::writesAllServices(call, *state)) return call.responder.respond(sayTrue());
  if (!service.empty() && owner != nullptr && owner->spec.id != service)
    http::refuseRequest("check " + check + " is not of service " + service +
                        "; deregister one after the other");
  if (!check.empty()) {
    if (owner == nullptr) return call.responder.respond(sayTrue());
    ServiceRecord record = *owner;
    requireChangeable(record, check);
    dropCheck(record, check);
    const std::uint64_t version = record.changedAt.value;
    return propose(api_, call, RegisterService{std::move(record), version}, respond);
  }
  if (service.empty() && state->findNode(node) != nullptr)
    fail("node " + node + " is a member of the cluster; it leaves by 'clusterkit remove'");
  propose(api_, call, DeregisterService{node, service}, respond);
}

}  // namespace clusterkit::consul
