// Small queries and formatters that the subjects of `clusterkit check` share. They are pure.
#pragma once

#include <algorithm>

#include "base/text.hpp"
#include "diagnosis/diagnosis.hpp"

namespace clusterkit::diagnosis {

inline std::string count(std::size_t number, const std::string& what) {
  return std::to_string(number) + " " + what + (number == 1 ? "" : "s");
}

inline std::string allOf(const std::set<std::string>& names) {
  return clusterkit::joined(std::vector<std::string>(names.begin(), names.end()));
}

inline bool isAway(const NodeResponse& node) {
  return node.status == NodeStatus::Down || node.status == NodeStatus::Left;
}
inline bool answers(const NodeResponse& node) { return node.silence.empty(); }

// Returns the nodes that do not respond, except for those that have left the cluster.
inline std::vector<std::string> silentNodes(const ClusterResponse& cluster) {
  std::vector<std::string> ids;
  for (const NodeResponse& node : cluster.nodes)
    if (!answers(node) && node.status != NodeStatus::Left) ids.push_back(node.id);
  return ids;
}

inline const NodeResponse* findNode(const ClusterResponse& cluster, const std::string& id) {
  const auto found = std::find_if(cluster.nodes.begin(), cluster.nodes.end(),
                                  [&id](const NodeResponse& node) { return node.id == id; });
  return found == cluster.nodes.end() ? nullptr : &*found;
}

inline std::size_t withStatus(const ClusterResponse& cluster, NodeStatus status) {
  return static_cast<std::size_t>(
      std::count_if(cluster.nodes.begin(), cluster.nodes.end(),
                    [status](const NodeResponse& node) { return node.status == status; }));
}

inline bool lacksCopies(const ClusterResponse& cluster) {
  return cluster.withFewCopies + cluster.offline > 0;
}

// Returns "all nodes" if `nodes` has each of several nodes, and otherwise allOf(nodes).
inline std::string allNodesOr(const std::set<std::string>& nodes, const ClusterResponse& cluster) {
  return nodes.size() > 1 && nodes.size() == cluster.nodes.size() ? "all nodes" : allOf(nodes);
}

}  // namespace clusterkit::diagnosis
