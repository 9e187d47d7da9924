// Finds one registered service, and changes it by compare-and-set, for both the native API and Consul's.
#pragma once

#include <functional>
#include <string>

#include "api/common/api_answers.hpp"

namespace clusterkit::http {

// Returns the instance on `node`, or throws RequestError. Another node may have an instance with the same id.
const ServiceRecord& requireInstance(const ClusterState& state, const NodeId& node, const std::string& name,
                                     const std::string& id);

struct ServiceEdit {
  // Returns the changed record, with the `changedAt` of the present one, or 0 for a new one.
  std::function<ServiceRecord(const ClusterState&)> change;
  std::function<Response(const Outcome&)> respond;
};

// Proposes the edit, and repeats it until the deadline if another change came first. The edit's functions may
// run on any thread, and may throw RequestError. `api` must outlive the request.
void editService(const Cluster& api, Responder& responder, const WriteOptions& options,
                 const ServiceEdit& edit);

// Maintenance is a check that is critical until it is removed.
void setMaintenance(ServiceRecord& service, bool enable, const std::string& reason);

}  // namespace clusterkit::http
