#include "api/common/service_edit.hpp"

#include <algorithm>

#include "cluster/model/services.hpp"

namespace clusterkit::http {

const ServiceRecord& requireInstance(const ClusterState& state, const NodeId& node, const std::string& name,
                                     const std::string& id) {
  const ServiceRecord* service = findService(state, node, id);
  if (service != nullptr && service->spec.service == name) return *service;
  std::string message = "node " + node + " has no service " + name + " with id " + id;
  const std::vector<ServiceView> others = findInstances(state, {name});
  const auto isClusterWide = [](const ServiceView& other) { return other.service->clusterWide; };
  if (const auto example = std::ranges::find_if(others, isClusterWide); id == name && example != others.end())
    if (example->service->spec.id != id)
      message += "; name a cluster-wide instance by its id, such as " + example->service->spec.id;
  for (const ServiceView& other : others)
    if (other.service->spec.id == id) {
      const NodeId& owner = other.service->node;
      const NodeRecord* where = state.findNode(owner);
      message += ", node " + owner + " has one: ";
      if (other.service->clusterWide)
        message += "omit ?node=, because the instance is cluster_wide";
      else
        message += "ask " + (where ? where->spec.httpAddress : "there") + ", add ?node=" + owner +
                   " (in the CLI, --node), or register the instance with cluster_wide";
      break;
    }
  throw RequestError(ErrorCode::notFound, message, Applied::no);
}

void editService(const Cluster& api, Responder& responder, const WriteOptions& options,
                 const ServiceEdit& edit) {
  ServiceRecord record = edit.change(*api.reader.state());
  const std::uint64_t expected = record.changedAt.value;
  const auto finish = [&api, options, edit](Responder& kept, const Outcome& outcome) {
    if (outcome.code == OutcomeCode::VersionConflict && std::chrono::steady_clock::now() < options.deadline)
      return editService(api, kept, options, edit);
    kept.respond(edit.respond(outcome));
  };
  api.proposer.propose(RegisterService{std::move(record), expected}, options,
                       withAnswer<Outcome>(responder, finish));
}

void setMaintenance(ServiceRecord& service, bool enable, const std::string& reason) {
  ServiceCheck failing;
  failing.spec.id = maintenanceCheckId(service.spec.id);
  failing.spec.name = service.ofNode() ? "Node Maintenance Mode" : "Service Maintenance Mode";
  failing.spec.notes = reason;
  dropCheck(service, failing.spec.id);
  if (enable) attachCheck(service, failing);
}

}  // namespace clusterkit::http
