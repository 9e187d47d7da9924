#include "cluster/model/service_registry.hpp"

#include <algorithm>
#include <set>

namespace clusterkit {
namespace {

std::string faultOfSpec(const ServiceRecord& service) {
  if (!service.ofNode()) {
    if (service.spec.id.empty()) return "service " + service.spec.service + " has no id";
    return checkServiceSpec(service.spec);
  }
  if (!service.external)
    return service.spec == ServiceSpec()
               ? ""
               : "a service name must have 1 to 128 bytes without control characters";
  ServiceSpec node = service.spec;  // Its address and meta are checked like those of a service.
  node.service = service.node;
  return service.spec.id.empty() && isServiceName(service.node) ? checkServiceSpec(node)
                                                                : "an external node needs a name";
}

std::string faultOfAddresses(const std::vector<TaggedAddress>& addresses) {
  std::string_view before;
  for (const TaggedAddress& one : addresses) {
    if (!isServiceName(one.tag) || !isServiceText(one.address) || one.port > 65'535)
      return "a tagged address has a tag of 1 to 128 bytes, one line of up to 1024, and a port up to 65535";
    if (one.tag <= before) return "tagged addresses are ordered by their tags, each once";
    before = one.tag;
  }
  return {};
}

}  // namespace

std::string checkService(const ServiceRecord& service) {
  if (std::string fault = faultOfSpec(service); !fault.empty()) return fault;
  const std::string where = service.ofNode() ? "" : "service " + service.spec.id + ": ";
  if (std::max(service.passingWeight, service.warningWeight) > kMaxServiceWeight)
    return where + "a weight may be 65535 at most";
  if (std::string fault = faultOfAddresses(service.taggedAddresses); !fault.empty()) return where + fault;
  if (!isServiceText(service.nodeUuid)) return "the id of a node is one line of up to 1024 bytes";
  if (service.checks.size() > kMaxChecks) return where + "more than 32 checks";
  if (service.runs.size() > kMaxServiceRuns) return where + "more than 128 runs";
  std::set<std::string_view> ids;
  for (const ServiceCheck& check : service.checks) {
    if (std::string fault = checkCheckSpec(check.spec); !fault.empty()) return where + fault;
    if (check.output.size() > kMaxCheckOutput) return where + "a check has said more than 4 KiB";
    if (!ids.insert(check.spec.id).second) return where + "check " + check.spec.id + " is named twice";
  }
  return {};
}

ServiceRecord fixedService(const NodeId& node, const ServiceSpec& spec) {
  ServiceRecord service;
  service.node = node;
  service.spec = spec;
  service.spec.id = idOnNode(spec);
  service.fixed = true;
  return service;
}

bool hasCheck(const ServiceRecord& service, std::string_view id) {
  return std::any_of(service.checks.begin(), service.checks.end(),
                     [id](const ServiceCheck& check) { return check.spec.id == id; });
}

void dropCheck(ServiceRecord& service, std::string_view id) {
  std::erase_if(service.checks, [id](const ServiceCheck& check) { return check.spec.id == id; });
}

void attachCheck(ServiceRecord& service, ServiceCheck check) {
  dropCheck(service, check.spec.id);
  check.spec.attached = true;
  const auto behind = std::find_if(
      service.checks.begin(), service.checks.end(),
      [&check](const ServiceCheck& other) { return other.spec.attached && other.spec.id > check.spec.id; });
  service.checks.insert(behind, std::move(check));
}

}  // namespace clusterkit
