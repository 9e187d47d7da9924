#include "controller/members/drain_guard.hpp"

#include <algorithm>
#include <vector>

#include "controller/members/voter_balance.hpp"

namespace clusterkit {

std::string whyDrainCannotEnd(const NodeRecord& node, const Membership& membership,
                              const ClusterState& state) {
  std::vector<const NodeRecord*> staying;
  for (const auto& entry : state.nodes)
    if (entry.value->spec.member != node.spec.member && staysInCluster(*entry.value))
      staying.push_back(entry.value.get());
  if (staying.empty() || !isLive(node.status)) return {};

  const std::vector<MemberId> voters = membership.all(MemberKind::Voter);
  const auto canVote = [&voters](const NodeRecord* one) {
    return mayGetVote(*one) || std::ranges::contains(voters, one->spec.member);
  };
  if (!membership.quorumOutside && canVote(&node) && std::ranges::none_of(staying, canVote))
    return "no other node could take over the vote of node " + node.spec.id +
           ", because the nodes that stay have node.voter = false; add a node that may vote";
  const auto hasWeight = [](const NodeRecord* one) { return one->spec.weight > 0; };
  if (std::ranges::none_of(staying, hasWeight) && state.partitions->ownsAny(node.spec.member))
    return "no other node could take over the partitions of node " + node.spec.id +
           ", because the nodes that stay have node.weight = 0; add a node, or raise a weight";
  return {};
}

}  // namespace clusterkit
