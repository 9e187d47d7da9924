#include "diagnosis/address_check.hpp"

#include <map>
#include <set>

#include "diagnosis/cluster_queries.hpp"

namespace clusterkit::diagnosis {

std::vector<std::string> addressWarnings(const ClusterResponse& cluster) {
  std::map<std::string, std::set<std::string>> nodesByWarning;
  for (const NodeResponse& node : cluster.nodes)
    for (const std::string& warning : node.addressWarnings) nodesByWarning[warning].insert(node.id);
  std::vector<std::string> lines;
  lines.reserve(nodesByWarning.size());
  for (const auto& [warning, nodes] : nodesByWarning)
    lines.push_back(allNodesOr(nodes, cluster) + ": " + warning);
  return lines;
}

}  // namespace clusterkit::diagnosis
