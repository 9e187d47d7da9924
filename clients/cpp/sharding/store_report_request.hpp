// Turns a store's reports and heartbeats into POST requests to its node.
#pragma once

#include <functional>
#include <string>

#include "clients/cpp/sharding/store_ports.hpp"

namespace clusterkit {

struct StoreReportRequest {
  std::string target, body;
};
// `idOf` translates the members in the report to node ids.
StoreReportRequest requestFor(const StoreReport& report, const std::function<NodeId(MemberId)>& idOf);
StoreReportRequest heartbeatRequest(const NodeId& node, std::uint64_t run);

}  // namespace clusterkit
