// Nodes and service instances in Consul's format. The functions are pure.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/json_text.hpp"
#include "cluster/model/services.hpp"

namespace clusterkit::consul {

// A member of the cluster, or an external node, which runs no daemon.
struct CatalogNode {
  std::string id;  // a UUID; may be empty for an external node
  std::string name, address;
  std::map<std::string, std::string> meta;
  LogIndex createdAt{1}, changedAt{1};
  std::uint16_t port = 0;  // the port of a member's HTTP API
  std::vector<TaggedAddress> taggedAddresses = {};
};
std::optional<CatalogNode> findCatalogNode(const ClusterState& state, std::string_view name);
std::vector<CatalogNode> catalogNodes(const ClusterState& state);  // sorted by name
LogIndex nodesChangedAt(const ClusterState& state);

void writeNode(JsonText& json, const CatalogNode& node, std::string_view datacenter);
void writeService(JsonText& json, const ServiceRecord& service);
// These write the object that is the value of TaggedAddresses.
void writeTaggedAddresses(JsonText& json, const CatalogNode& node);
void writeTaggedAddresses(JsonText& json, const ServiceRecord& service);

// Selects instances. Names and tags match case-insensitively; keys and values of meta do not.
struct InstanceQuery {
  std::string service;
  std::vector<std::string> tags = {};                // an instance must have all of them
  std::map<std::string, std::string> nodeMeta = {};  // its node must have all of them
  bool passing = false;
  std::string near = {};  // the instances of this node come first
};
std::vector<ServiceView> catalogInstances(const ClusterState& state, const InstanceQuery& query);
// Returns the service names, each with its tags, of the instances for which `counts` returns true.
std::map<std::string, std::set<std::string>> catalogServices(
    const ClusterState& state, const std::function<bool(const ServicePointer&)>& counts);
using NodeMeta = std::map<std::string, std::string>;
bool hasMeta(const CatalogNode& node, const NodeMeta& wanted);
bool isOnSuchNode(const ClusterState& state, std::string_view name, const NodeMeta& wanted);

// Returns the index of the service's last change. It covers all spellings of the name, and never decreases.
LogIndex instancesChangedAt(const ClusterState& state, std::string_view service);

}  // namespace clusterkit::consul
