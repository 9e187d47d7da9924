#include "diagnosis/stalls.hpp"

#include <map>

#include "base/text.hpp"

namespace clusterkit::diagnosis {
namespace {

std::string adviceForStall(const ReportedState<WaitCause>& cause) {
  if (cause == WaitCause::Disk) return "check that disk, or stop its node";
  if (cause == WaitCause::FullDisk) return "free space on the file system of node.data_dir";
  if (cause == WaitCause::Link)
    return "check the network between the nodes for packet loss, firewall rules and the MTU";
  if (cause == WaitCause::Leader) return "check the network between the nodes";
  if (cause == WaitCause::Engine) return "check the engine's disks and the network";
  if (cause == WaitCause::CatchUp) return "if this lasts, check the node's disk, CPU and network";
  return "check the node's log and CPU";
}

}  // namespace

std::vector<std::string> stallFindings(const ClusterResponse& cluster) {
  std::map<std::string, std::vector<std::string>> nodesByText;
  for (const NodeResponse& node : cluster.nodes) {
    const ServingResponse& serving = node.serving;
    const bool reportedElsewhere = (serving.cause == WaitCause::Leader && cluster.leader.empty()) ||
                                   (node.engine && !node.engine->up) || !node.problem.empty();
    if (!serving.stalled || reportedElsewhere || node.status == NodeStatus::Left) continue;
    nodesByText[serving.message + "; " + adviceForStall(serving.cause)].push_back(node.id);
  }
  std::vector<std::string> findings;
  findings.reserve(nodesByText.size());
  for (const auto& [text, nodes] : nodesByText)
    findings.push_back(joined(nodes) + (nodes.size() == 1 ? " is" : " are") + " not serving: " + text);
  return findings;
}

std::vector<std::string> slowDiskFindings(const ClusterResponse& cluster) {
  std::vector<std::string> findings;
  for (const NodeResponse& node : cluster.nodes)
    if (const auto delay = node.serving.diskDelay.count(); delay > 0 && !(node.disk && node.disk->full))
      findings.push_back(
          "the disk of " + node.id + " is slow or hangs: a write has taken " + std::to_string(delay) +
          " ms; check the device of node.data_dir, or replace the node after clusterkit drain " + node.id +
          " --wait");
  return findings;
}

}  // namespace clusterkit::diagnosis
