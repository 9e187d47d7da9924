// What a store tells the cluster, as a POST to its node.
#pragma once

#include <functional>
#include <string>

#include "clients/cpp/sharding/store_ports.hpp"

namespace clusterkit {

struct StoreReportRequest {
  std::string target, body;
};
StoreReportRequest requestFor(const StoreReport& report, const std::function<NodeId(MemberId)>& idOf);
StoreReportRequest heartbeatRequest(const NodeId& node, std::uint64_t run);

}  // namespace clusterkit
