// Explains the state of a partition or a node, and what it waits for. Every text is meant for people, and is
// a whole sentence unless noted otherwise. The functions are pure.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cluster/model/state.hpp"
#include "cluster/replication/membership.hpp"
#include "cluster/replication/node_conditions.hpp"
#include "controller/planning/plan_input.hpp"

namespace clusterkit::explain {

// The input of an explanation. Every node has it, even without a leader.
struct Situation {
  ClusterState state;  // the cluster must exist
  Membership membership;
  NodeConditions news;
  WallTime now;
  // This provides rebalance plans, and must not return null.
  PlanSource plans = [](const PlanInput& input) {
    return std::make_shared<const RebalancePlan>(computePlan(input));
  };
  // These nodes do not respond to this one, whatever their status is. Without a leader, no status changes.
  std::set<MemberId> silent = {};

  // Returns whether the state has the node as live, although it is known not to respond.
  bool isSilent(const NodeRecord& node) const {
    return node.status == NodeStatus::Suspect || (isLive(node.status) && silent.contains(node.spec.member));
  }
};

struct Wait {
  std::string what;
  std::optional<WallTime> since = {};  // unset if unknown
  std::string remedy = {};             // empty if the wait ends by itself
};

struct Explanation {
  std::string subject;  // a name, not a sentence
  std::string summary;
  std::optional<WallTime> since = {};  // when the summary became true; unset if unknown
  std::vector<std::string> reasons = {};
  std::vector<Wait> waiting = {};
};

// The first two functions ask for a rebalance plan, which can take half a second.
Explanation explainPartition(const Situation& situation, PartitionId partition);
Explanation explainNode(const Situation& situation, const NodeRecord& node);
Explanation explainGroupPartition(const Situation& situation, const Group& group,
                                  const GroupPartition& partition);

}  // namespace clusterkit::explain
