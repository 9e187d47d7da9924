#include "consul/external_nodes.hpp"

#include "cluster/model/services.hpp"
#include "consul/wire/errors.hpp"
#include "consul/wire/registration.hpp"
#include "consul/writes.hpp"

namespace clusterkit::consul {
namespace {

constexpr std::size_t kCatalogBytes = 128 * 1024;

// None: it is a member of the cluster.
std::optional<ServiceRecord> externalNodeIn(const JsonBody& body, const ClusterState& state,
                                            const std::string& name) {
  if (state.findNode(name) != nullptr) return std::nullopt;
  const ServiceRecord* present = findService(state, name, "");
  const bool skipped = present != nullptr && body.flag("SkipNodeUpdate").value_or(false);
  if (!skipped && body.text("Address").value_or("").empty()) http::refuseRequest("Must provide address");
  ServiceRecord node;
  node.node = name;
  node.external = true;
  node.spec.address = body.text("Address").value_or("");
  if (const auto meta = body.object("NodeMeta")) node.spec.meta = meta->textMap();
  if (skipped) node.spec = present->spec;
  return node;
}

// For a request that has only checks. Apply adds the attached checks as they are by then.
ServiceRecord presentService(const ClusterState& state, const std::string& node, const std::string& id) {
  const ServiceRecord* present = findService(state, node, id);
  if (present == nullptr) fail("node " + node + " has no service \"" + id + "\"");
  ServiceRecord service = *present;
  std::erase_if(service.checks, [](const ServiceCheck& check) { return check.spec.attached; });
  return service;
}

RegisterService commandIn(const JsonBody& body, const ClusterState& state) {
  const std::string name = body.text("Node").value_or("");
  if (name.empty()) http::refuseRequest("Must provide node");
  std::optional<ServiceRecord> node = externalNodeIn(body, state, name), service;
  if (const auto described = body.object("Service")) {
    service = serviceIn(*described, name);
    if (!service->checks.empty())
      http::refuseRequest(
          "Service has checks; allowed are Check and Checks beside it, or /v1/agent/service/register");
    service->external = node.has_value();
    if (findService(state, name, service->spec.id) != nullptr)
      service->checks = presentService(state, name, service->spec.id).checks;
  }
  std::vector<JsonBody> checks = body.objects("Checks");
  if (auto one = body.object("Check")) checks.push_back(*std::move(one));
  for (const JsonBody& check : checks) {
    // A member runs its checks itself, and would not take over the status that is told here.
    if (!node) http::refuseRequest("node " + name + " is a member of the cluster; register its checks there");
    const std::string of = check.text("ServiceID").value_or("");
    if (!of.empty() && !service) service = presentService(state, name, of);
    if (!of.empty() && service->spec.id != of)
      http::refuseRequest("checks of the services \"" + service->spec.id + "\" and \"" + of +
                          "\"; allowed is one service in a request");
    attachCheck(of.empty() ? *node : *service, reportedCheckIn(check));
  }
  if (!node && !service)
    http::refuseRequest("node " + name + " is a member of the cluster, and there is no Service");
  if (!service) return {*std::move(node)};
  return {*std::move(service), std::nullopt, std::move(node)};
}

}  // namespace

void ExternalNodes::addTo(http::Router& router) {
  const http::RequiredAccess writes = http::RequiredAccess::write(AccessArea::Services);
  router.add({http::Method::put, "/v1/catalog/register", writes, kCatalogBytes,
              [this](http::Call& call) { add(call); }});
  router.add({http::Method::put, "/v1/catalog/deregister", writes, kCatalogBytes,
              [this](http::Call& call) { remove(call); }});
}

void ExternalNodes::add(http::Call& call) const {
  const JsonBody body(call.request.body, JsonBody::Names::AnyCase);
  requireDatacenter(body.text("Datacenter").value_or(""), datacenter_);
  propose(api_, call, commandIn(body, *api_.reader.state()), [](const Outcome& outcome) {
    requireApplied(outcome);
    return sayTrue();
  });
}

void ExternalNodes::remove(http::Call& call) const {
  const JsonBody body(call.request.body, JsonBody::Names::AnyCase);
  requireDatacenter(body.text("Datacenter").value_or(""), datacenter_);
  const std::string node = body.text("Node").value_or(""), service = body.text("ServiceID").value_or("");
  const std::string check = body.text("CheckID").value_or("");
  if (node.empty()) http::refuseRequest("Must provide node");
  const auto state = api_.reader.state();
  const auto answer = [](const Outcome& outcome) {
    if (!outcome.applied() && outcome.code != OutcomeCode::NotFound) fail(outcome.message);
    return sayTrue();
  };
  if (!check.empty()) {
    const std::string* owner = state->serviceIndex.byCheck.find(keyOnNode(node, check));
    if (owner == nullptr) return call.responder.respond(sayTrue());
    ServiceRecord record = *findService(*state, node, *owner);
    requireChangeable(record, check);
    dropCheck(record, check);
    const std::uint64_t version = record.changedAt.value;
    return propose(api_, call, RegisterService{std::move(record), version}, answer);
  }
  if (service.empty() && state->findNode(node) != nullptr)
    fail("node " + node + " is a member of the cluster; it leaves by 'clusterkit remove'");
  propose(api_, call, DeregisterService{node, service}, answer);
}

}  // namespace clusterkit::consul
