#include "cluster/serving/serving_status.hpp"

#include <algorithm>

namespace clusterkit {
namespace {

std::string describeNode(MemberId node, const StallNames& names) {
  const std::string id = names.nodeId(node);
  if (!id.empty()) return "node " + id;
  return node == names.self ? "this node" : "another node";
}

std::string describeWait(const Wait& wait, const StallNames& names) {
  switch (wait.cause) {
    case WaitCause::Disk: return "the disk of " + describeNode(wait.node, names);
    case WaitCause::FullDisk: return "space on the disk of " + describeNode(wait.node, names);
    case WaitCause::Link:
      if (wait.node != names.leader) return "the link from the leader to " + describeNode(wait.node, names);
      return "the link to the leader (" + describeNode(wait.node, names) + ")";
    case WaitCause::Leader: return "the election of a leader";
    case WaitCause::Engine: return names.engine.empty() ? "the consensus engine" : names.engine;
    case WaitCause::CatchUp: return "the node to catch up with the log";
    case WaitCause::NodeLoop: return "the node loop, which is blocked or overloaded";
    case WaitCause::Consensus: break;
  }
  return "the consensus plugin";
}

}  // namespace

std::string_view wordOf(WaitCause cause) {
  switch (cause) {
    case WaitCause::Disk: return "disk";
    case WaitCause::FullDisk: return "full_disk";
    case WaitCause::Link: return "link";
    case WaitCause::Leader: return "leader";
    case WaitCause::Engine: return "engine";
    case WaitCause::CatchUp: return "catch_up";
    case WaitCause::NodeLoop: return "node_loop";
    case WaitCause::Consensus: break;
  }
  return "consensus";
}

bool Stall::stopsServing() const {
  const auto needsSpace = [](const Wait& wait) { return wait.cause == WaitCause::FullDisk; };
  return reads || std::none_of(waits.begin(), waits.end(), needsSpace);
}

std::string describeStall(const Stall& stall, const StallNames& names) {
  std::string text = !stall.reads   ? "writes"
                     : stall.writes ? "linearizable reads and writes"
                                    : "linearizable reads";
  text += " wait for ";
  for (std::size_t i = 0; i < stall.waits.size(); ++i) {
    if (i > 0) text += i + 1 == stall.waits.size() ? " and " : ", ";
    text += describeWait(stall.waits[i], names);
  }
  return text;
}

std::string describeSlowDisk(std::string_view owner, Duration delay) {
  const auto tenths = std::chrono::duration_cast<std::chrono::milliseconds>(delay).count() / 100;
  return "the disk of " + std::string(owner) + " is slow or hangs: a write has taken " +
         std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + " s";
}

}  // namespace clusterkit
