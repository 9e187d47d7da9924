// Nodes and instances of services as Consul's clients read them. Pure.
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

// A member of the cluster, or a node that somebody has registered and that has no daemon.
struct CatalogNode {
  std::string id;  // a UUID; one without a daemon may have none
  std::string name, address;
  std::map<std::string, std::string> meta;
  LogIndex createdAt{1}, changedAt{1};
  std::uint16_t port = 0;  // of a member's HTTP API
  std::vector<TaggedAddress> taggedAddresses = {};
};
std::optional<CatalogNode> findCatalogNode(const ClusterState& state, std::string_view name);
std::vector<CatalogNode> catalogNodes(const ClusterState& state);  // by name
LogIndex nodesChangedAt(const ClusterState& state);

void writeNode(JsonText& json, const CatalogNode& node, std::string_view datacenter);
void writeService(JsonText& json, const ServiceRecord& service);
// The objects that are the values of their TaggedAddresses.
void writeTaggedAddresses(JsonText& json, const CatalogNode& node);
void writeTaggedAddresses(JsonText& json, const ServiceRecord& service);

// Names and tags match in any case; keys and values of meta do not.
struct InstanceQuery {
  std::string service;
  std::vector<std::string> tags = {};                // it has all of them
  std::map<std::string, std::string> nodeMeta = {};  // its node has all of them
  bool passing = false;
  std::string near = {};  // the instances of this node come first
};
std::vector<ServiceView> catalogInstances(const ClusterState& state, const InstanceQuery& query);
// The names and tags of all instances that count.
std::map<std::string, std::set<std::string>> catalogServices(
    const ClusterState& state, const std::function<bool(const ServicePointer&)>& counts);
using NodeMeta = std::map<std::string, std::string>;
bool hasMeta(const CatalogNode& node, const NodeMeta& wanted);
bool isOnSuchNode(const ClusterState& state, std::string_view name, const NodeMeta& wanted);

// Covers all spellings of the name, and never falls.
LogIndex instancesChangedAt(const ClusterState& state, std::string_view service);

}  // namespace clusterkit::consul
