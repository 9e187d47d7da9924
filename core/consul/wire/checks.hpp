// Checks in Consul's format. Every node has a check named serfHealth, which stands for ClusterKit's failure
// detector. The functions are pure.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "base/json_text.hpp"
#include "cluster/model/state.hpp"

namespace clusterkit::consul {

// These translate between "serfHealth" and kNodeCheck. All other ids are the same in both APIs.
std::string ownCheckId(std::string_view id);
std::string_view consulCheckId(std::string_view id);

// A check for output. It refers to the state, which must outlive it.
struct CheckView {
  std::string_view node;
  std::string_view id, name, notes, output, type;
  CheckStatus status = CheckStatus::Critical;
  const ServiceRecord* service = nullptr;  // null for a check of the node
  LogIndex createdAt, changedAt;
  const CheckSpec* definition = nullptr;  // set for an external check, for the monitor that runs it
};
// A definition may contain credentials, so a protected cluster hides it from other machines.
enum class Definitions : std::uint8_t { Hidden, Shown };
void writeCheck(JsonText& json, const CheckView& check, Definitions definitions = Definitions::Hidden);

using UseCheck = std::function<void(const CheckView&)>;
// Visits the checks of the node itself, without those of its services.
void forChecksOfNode(const ClusterState& state, std::string_view node, const UseCheck& use);
void forChecksOf(const ServiceRecord& service, const UseCheck& use);
void forAllChecks(const ClusterState& state, const UseCheck& use);

// Writes an entry of /v1/health/service: the node, the service, and the checks of both.
void writeWithChecks(JsonText& json, const ClusterState& state, const ServiceRecord& service,
                     std::string_view datacenter, Definitions definitions);

}  // namespace clusterkit::consul
