// Applies the commands by which a cluster changes its plugins.
#include <set>

#include "cluster/apply/apply_step.hpp"

namespace clusterkit {

namespace {

bool listsEveryNode(const ClusterState& state, const std::vector<SwapMember>& members) {
  std::set<MemberId> listed;
  for (const SwapMember& member : members) {
    const NodeRecord* node = state.findNode(member.member);
    if (node == nullptr || (member.boot != 0 && member.boot != node->spec.boot)) return false;
    listed.insert(member.member);
  }
  return listed.size() == members.size() && listed.size() == state.nodes.size();
}

Outcome nodesHaveChanged() { return refused(OutcomeCode::StaleNode, "a node has joined, left or restarted"); }

}  // namespace

Outcome applyBody(ApplyStep& step, const SealLog& command) {
  if (!listsEveryNode(step.state, command.members)) return nodesHaveChanged();
  return {};
}

Outcome applyBody(ApplyStep& step, const SwitchTransport& command) {
  if (!listsEveryNode(step.state, command.members)) return nodesHaveChanged();
  std::vector<NodeRecord> nodes;
  for (const SwapMember& member : command.members) {
    NodeSpec& spec = nodes.emplace_back(*step.state.findNode(member.member)).spec;
    spec.transportAddress = member.endpoint;
    spec.transportKey = member.key;
    if (std::string fault = checkNodeSpec(step.state, spec); !fault.empty())
      return refused(OutcomeCode::InvalidArgument, std::move(fault));
  }
  for (NodeRecord& node : nodes) putNode(step, std::make_shared<const NodeRecord>(std::move(node)));
  return {};
}

Outcome applyBody(ApplyStep& step, const ExtendGrace& command) {
  const NodeRecord* known = step.state.findNode(command.member);
  if (known == nullptr) return refused(OutcomeCode::NotFound, "no such member in the cluster");
  if (isLive(known->status)) return {};
  NodeRecord node = *known;
  node.absentSince = step.now;
  putNode(step, std::make_shared<const NodeRecord>(std::move(node)));
  return {};
}

}  // namespace clusterkit
