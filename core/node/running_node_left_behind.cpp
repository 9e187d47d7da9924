// A node that was left behind by a recovery of its cluster, or whose data folder is a copy: it takes no part any more,
// keeps what it knows readable, and says what is wrong until an operator has emptied its data folder.
#include "base/cluster_generation.hpp"
#include "base/text.hpp"
#include "node/running_node.hpp"

namespace clusterkit {
namespace {

std::string whatToDo(ClusterId own, ClusterId by) {
  if (own == by)
    return "the data folder of this node is a copy of another's that runs: it takes no part; stop it, empty "
           "its data folder, give it a node.id of its own and let it join the cluster (cluster.seeds)";
  return "this node is of generation " + std::to_string(generationOf(own)) + " of the cluster, generation " +
         std::to_string(generationOf(by)) +
         " goes on since a recovery: it takes no part any more; stop it, empty its data folder and let it "
         "join the recovered cluster (cluster.seeds)";
}

}  // namespace

void RunningNode::standAside(const std::string& original) {
  log_.error("copied_folder", {{"member", identity_.member}, {"runs_at", original}});
  leaveBehind(identity_.cluster);  // it went on without this one, under the same id
}

void RunningNode::leaveBehind(ClusterId by) {
  if (failed_ || stopped_) return;
  identity_.supersededBy = by;
  // Kept, so that it does not wake up as a voter when it finds nobody to ask.
  saveIdentity(stack_.store(), identity_, [this](const CallOutcome& outcome) {
    if (!outcome.ok()) log_.warn("superseded_not_stored", {{"reason", outcome.text}});
  });
  membershipCheck_->stop();
  stack_.stopConsensus([this](const CallOutcome&) {
    if (!failed_ && !stopped_) coordinator_.role(Role::Removed, coordinator_.membership()->term, MemberId());
  });
  standBehind();
}

void RunningNode::standBehind() {
  const std::string problem = whatToDo(identity_.cluster, identity_.supersededBy);
  log_.error("superseded",
             {{"cluster", identity_.cluster}, {"superseded_by", identity_.supersededBy}, {"what", problem}});
  api_->endConsensus(problem);
}

}  // namespace clusterkit
