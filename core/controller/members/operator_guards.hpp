// Decides whether an operator's action is safe now: removing a node, stopping it, or making it the leader.
// The functions are pure, and take the leader's view of the members.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cluster/replication/node_conditions.hpp"
#include "controller/members/voter_balance.hpp"

namespace clusterkit {

// Returns what would break if the node left permanently, or an empty string. Copies may be lost with consent,
// but never the quorum.
std::string whyNotRemove(MemberId member, RemoveNode::Consent consent, const ConsensusView& consensus,
                         const ClusterState& state);

// Returns why the leadership cannot go to this member, or with 0 to any. It is empty if it can.
std::string whyNotTransfer(MemberId to, const ConsensusView& consensus, const ClusterState& state);
// Returns the target of a transfer that names none. It is 0 if all candidates are equally fit, because the
// consensus then knows best which one can take over soonest.
MemberId preferredSuccessor(const ConsensusView& consensus, const ClusterState& state);

// A StopVerdict is about one node, and assumes that no other one stops meanwhile.
struct StopVerdict {
  bool canStop = false;
  bool permanent = false;  // Waiting does not change a refusal.
  std::string reason;

  static StopVerdict permit(std::string reason) { return {.canStop = true, .reason = std::move(reason)}; }
  static StopVerdict notNow(std::string reason) { return {.reason = std::move(reason)}; }
  static StopVerdict notEver(std::string reason) { return {.permanent = true, .reason = std::move(reason)}; }
};
// HookEvidence is what the leader knows about the hooks on live nodes.
struct HookEvidence {
  std::optional<AwaitedSink> behind = {};        // This sink may still be copying partitions.
  std::vector<AwaitedSink> silentPrograms = {};  // These may be restarting, and then have to copy.
  std::vector<AwaitedSink> failedHooks = {};     // These may have missed a copy.
};
// StopEvidence is what the leader knows in addition to the state and the consensus.
struct StopEvidence {
  // Returns whether the run of this node that the state describes responds to probes.
  std::function<bool(const NodeRecord&)> responds;
  HookEvidence hooks = {};
};
// Takes time in proportion to the partitions of the node.
StopVerdict judgeStop(const NodeRecord& node, const ConsensusView& consensus, const ClusterState& state,
                      const StopEvidence& evidence);

}  // namespace clusterkit
