// How lookups read the services, and the index that follows from them.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/model/state.hpp"
#include "services/spec/service.hpp"

namespace clusterkit {

// --- Nodes

// Returns the addresses of the node, of each service in its configuration, and of the followed service. Of
// several instances, the first one counts.
NodeAddress addressOf(const NodeRecord& node);
// Returns one of those services' addresses, or an empty string.
std::string serviceAddressOf(const NodeRecord& node, std::string_view service);
// Returns the message for an empty result, with its remedy.
std::string missingAddress(std::string_view node, const std::string& service);
// The services of its configuration by serviceKey(), as events tell of them; empty for null.
std::map<std::string, ServiceInstance> instancesOf(const NodeRecord* node);
// What the state of its node means for every service there: critical while it is down, else the worst of the node's
// own checks.
CheckStatus conditionOf(const ClusterState& state, std::string_view node);

// --- Services

// Null when there is none.
const ServiceRecord* findService(const ClusterState& state, std::string_view node, std::string_view id);
const ServiceCheck* findCheck(const ClusterState& state, std::string_view node, std::string_view check);
// Returns the instances with this name and id on all members except `node`, sorted by node.
std::vector<ServicePointer> instancesElsewhere(const ClusterState& state, std::string_view node,
                                               std::string_view name, std::string_view id);

// Whether registering one where the other is changes nothing.
bool sameDefinition(const ServiceRecord& a, const ServiceRecord& b);
// A change that clients notice.
bool looksOther(const ServiceRecord& a, const ServiceRecord& b);

CheckStatus worst(CheckStatus a, CheckStatus b);
CheckStatus checkedStatus(const ServiceRecord& service);  // by its own checks; without any it is passing
// Returns the longest TTL of the service's checks, or 0 if none of them expires.
Duration longestTtl(const ServiceRecord& service);
// Where clients connect to: its own address, or that of its node, without port and brackets.
std::string hostOf(const ClusterState& state, const ServiceRecord& service);
std::string addressOf(const ClusterState& state,
                      const ServiceRecord& service);  // with the port, if there is one

struct ServiceView {
  ServicePointer service;  // never null
  CheckStatus status = CheckStatus::Passing;
};
struct ServiceQuery {
  std::string_view service;
  std::vector<std::string> tags = {};  // it has all of them
  std::string_view node = {};          // empty: any
  enum class Want : std::uint8_t { All, PassingOnly } want = Want::All;
};
// By node, then by id.
std::vector<ServiceView> findInstances(const ClusterState& state, const ServiceQuery& query);
// Returns the instance with this keyOnNode(), if findInstances() would list it.
std::optional<ServiceView> findInstance(const ClusterState& state, const ServiceQuery& query,
                                        std::string_view key);
bool hasInstances(const ServiceIndex& index, std::string_view service);

// Returns the address of the followed service on a node, or an empty string if the node has no instance.
std::string applicationAddress(const ClusterState& state, MemberId member);

// The names of services that differ from this one in case at most; ascending.
std::vector<std::string> spellingsOf(const ClusterState& state, std::string_view service);

// Every service that has an instance, by name.
struct ServiceSummary {
  std::string service;
  std::size_t instances = 0, passing = 0, warning = 0;
  std::set<std::string> tags = {};  // of all instances
};
std::vector<ServiceSummary> listServices(const ClusterState& state);

// The index that a reader of one service waits behind: nothing that findInstances() gives has changed since.
LogIndex changedAt(const ClusterState& state, std::string_view service);

// --- The index

// False: another service has one of its checks.
bool addToIndex(ServiceIndex& index, const ServicePointer& service);
void dropFromIndex(ServiceIndex& index, const ServiceRecord& service);
// The services were read from a snapshot, which does not say when they changed last: with it.
void countAsChanged(ClusterState& state);

}  // namespace clusterkit
