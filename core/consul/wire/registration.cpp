#include "consul/wire/registration.hpp"

#include <utility>
#include <vector>

#include "api/common/service_message.hpp"
#include "base/text.hpp"
#include "consul/wire/check_fields.hpp"
#include "consul/wire/errors.hpp"

namespace clusterkit::consul {
namespace {

// Token is for an agent's own writes, which do not exist here. Clients send the last four fields back after
// reading them.
constexpr const char* kServiceFields =
    "Name Service ID Address Port TaggedAddresses Tags Meta EnableTagOverride Weights Check Checks Kind "
    "Proxy "
    "Connect Token Datacenter ContentHash CreateIndex ModifyIndex";

std::uint32_t parsePort(const RequestFields& fields) {
  const std::uint64_t port = fields.number("Port").value_or(0);
  if (port > 65'535) http::refuseRequest("Port " + std::to_string(port) + " is above 65535");
  return static_cast<std::uint32_t>(port);
}

void readWeights(const RequestFields& weights, ServiceRecord& service, IgnoredFields& ignored) {
  ignored.refuseOthers(weights, "Passing Warning");
  const auto weight = [&weights](const std::string& name) {
    const std::uint64_t number = weights.number(name).value_or(1);
    if (number > kMaxServiceWeight)
      http::refuseRequest("Invalid Weights: DNS Weight must be between 0 and 65535, and " + name + " is " +
                          std::to_string(number));
    return static_cast<std::uint32_t>(number);
  };
  service.passingWeight = weight("Passing");
  service.warningWeight = weight("Warning");
}

std::vector<TaggedAddress> parseTaggedAddresses(const JsonBody& byTag) {
  std::vector<TaggedAddress> addresses;
  for (const std::string& tag : byTag.names()) {  // ascending
    const RequestFields one(byTag.requiredObject(tag));
    one.refuseMeaningful("Address Port");
    addresses.push_back({tag, one.text("Address"), parsePort(one)});
  }
  return addresses;
}

// Without a mesh, such a service would be reached in plain text, or not at all.
void refuseMesh(const RequestFields& fields) {
  const auto refuse = [](const std::string& field) {
    http::refuseRequest("Connect must be enabled in order to use " + field +
                        ", and ClusterKit has no Connect");
  };
  if (fields.isSet("Kind") && fields.text("Kind") != "typical") refuse("Kind");
  if (fields.isSet("Proxy")) refuse("Proxy");
  const auto connect = fields.object("Connect");
  // An empty SidecarService asks for a sidecar with all defaults.
  if (connect && (fields.isSet("Connect") || connect->has("SidecarService"))) refuse("Connect");
}

void readChecks(const RequestFields& fields, ServiceRecord& service, IgnoredFields& ignored) {
  const std::string& id = service.spec.id;
  std::vector<RequestFields> checks = fields.objects("Checks");
  if (auto one = fields.object("Check"); one && fields.isSet("Check"))
    checks.insert(checks.begin(), *std::move(one));
  for (std::size_t i = 0; i < checks.size(); ++i) {
    if (const std::string of = checks[i].text("ServiceID"); !of.empty() && of != id)
      http::refuseRequest("Invalid check: it is inside service " + inQuotes(id) + ", and names " +
                          inQuotes(of));
    service.checks.push_back(parseAgentCheck(checks[i], defaultCheckId(id, i, checks.size()), ignored));
  }
}

}  // namespace

void requireChangeable(const ServiceRecord& service, std::string_view check) {
  for (const ServiceCheck& one : service.checks)
    if (one.spec.id == check && service.configures(one))
      fail("check " + one.spec.id + " is in the configuration of node " + service.node + ": change it there");
}

ServiceRecord parseAgentService(const RequestFields& fields, const NodeId& node, IgnoredFields& ignored) {
  ignored.refuseOthers(fields, kServiceFields);
  refuseMesh(fields);
  ServiceRecord service;
  service.node = node;
  ServiceSpec& spec = service.spec;
  spec.service = fields.text("Name");
  if (spec.service.empty()) spec.service = fields.text("Service");  // the field's name in the catalog
  if (spec.service.empty()) http::refuseRequest("Missing service name");
  http::checkRegistration(spec);  // before the address, which is free text here
  spec.id = fields.text("ID");
  if (spec.id.empty()) spec.id = spec.service;
  spec.address = fields.text("Address");
  http::clearWildcardAddress(service);
  spec.port = parsePort(fields);
  spec.tags = fields.texts("Tags");
  spec.meta = fields.map("Meta").textMap();
  service.enableTagOverride = fields.flag("EnableTagOverride");
  if (const auto weights = fields.object("Weights")) readWeights(*weights, service, ignored);
  if (fields.isSet("TaggedAddresses"))
    service.taggedAddresses = parseTaggedAddresses(fields.map("TaggedAddresses"));
  readChecks(fields, service, ignored);
  return service;
}

}  // namespace clusterkit::consul
