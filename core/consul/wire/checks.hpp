// Checks as Consul's clients know them. Every node has one called serfHealth, which is our failure detector. Pure.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "base/json_text.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit::consul {

// "serfHealth" <-> kNodeCheck; all others have the same id here and there.
std::string ownCheckId(std::string_view id);
std::string_view consulCheckId(std::string_view id);

struct CheckView {
  std::string_view node;
  std::string_view id, name, notes, output, type;
  CheckStatus status = CheckStatus::Critical;
  const ServiceRecord* service = nullptr;  // null: of the node
  LogIndex createdAt, changedAt;
  const CheckSpec* definition = nullptr;  // of an external check, for the program that runs it
};
void writeCheck(JsonText& json, const CheckView& check);

using UseCheck = std::function<void(const CheckView&)>;
void forChecksOfNode(const ClusterState& state, std::string_view node,
                     const UseCheck& use);  // not of its services
void forChecksOf(const ServiceRecord& service, const UseCheck& use);
void forAllChecks(const ClusterState& state, const UseCheck& use);

// An entry of /v1/health/service: the node, the service, and the checks of both.
void writeWithChecks(JsonText& json, const ClusterState& state, const ServiceRecord& service,
                     std::string_view datacenter);

}  // namespace clusterkit::consul
