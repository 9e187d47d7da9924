#include "diagnosis/access_check.hpp"

#include <map>
#include <set>

#include "base/text.hpp"
#include "diagnosis/cluster_queries.hpp"

namespace clusterkit::diagnosis {
namespace {

std::string hostsWarning(const std::set<std::string>& seen) {
  const std::string line =
      "'allowed_hosts = " + (seen.empty() ? "localhost" : joined({seen.begin(), seen.end()})) + "'";
  return "a web page can use the API by DNS rebinding: add " + line + " to [http], and reload" +
         (seen.empty() ? "" : "; clients have used these names, so keep those that are yours");
}

}  // namespace

Subject accessOf(const ClusterResponse& cluster) {
  Subject subject{"access", "exposed", {}};
  std::map<std::string, std::set<std::string>> nodesByAdvice;
  std::set<std::string> unchecked, seen;
  for (const NodeResponse& node : cluster.nodes) {
    if (!node.access.empty()) subject.summary = node.access;
    if (!node.exposure.empty()) nodesByAdvice[node.exposure].insert(node.id);
    if (!node.uncheckedHosts) continue;
    unchecked.insert(node.id);
    seen.insert_range(*node.uncheckedHosts);
  }
  for (const auto& [advice, nodes] : nodesByAdvice)
    subject.addWarning(allNodesOr(nodes, cluster) + ": " + advice + " (docs/operate/security.md)");
  if (!unchecked.empty()) subject.addWarning(allNodesOr(unchecked, cluster) + ": " + hostsWarning(seen));
  return subject;
}

}  // namespace clusterkit::diagnosis
