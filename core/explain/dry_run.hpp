// A cluster that exists only in memory. The real controller decides, the real apply changes a copy of the
// state, and the clock jumps to whatever the controller waits for. The consensus commits at once, and every
// copy of data succeeds.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "controller/controller.hpp"
#include "explain/explanation.hpp"

namespace clusterkit::explain {

// A dry run resumes a paused rebalance, whereas the cluster waits for an operator.
inline bool isPaused(const ClusterState& state) {
  return state.rebalance && state.rebalance->phase == RebalancePhase::Paused;
}

// It runs on the caller's thread, and is not thread-safe.
class DryRun {
 public:
  // The map stays as it is for a time, because the controller waits for a timer.
  struct Pause {
    std::shared_ptr<const PartitionMap> map;
    Duration end{};                          // It counts from the start of runToRest().
    std::vector<MemberId> massFailure = {};  // These nodes keep their copies beyond the grace period.
  };

  // `dead` has the nodes that stop responding, in addition to those that are silent already. `goesOn` is
  // polled; once it returns false, all calls return early.
  DryRun(const Situation& situation, std::set<MemberId> dead, std::function<bool()> goesOn);

  const ClusterState& state() const { return state_; }
  const ConsensusView& consensus() const { return consensus_; }
  bool isAlive(MemberId member) const { return state_.isLiveMember(member) && !dead_.contains(member); }
  // Returns false if no majority of the voters is up. None of the functions below may be called then.
  bool hasLeader() const { return controller_.has_value(); }

  // These four functions move no copies. whyNotRemove() returns an empty string if the removal is allowed.
  void noticeDeaths();
  // The new node runs the followed service, unless no other node has ever had it.
  Outcome addNode(const NodeSpec& spec);
  Outcome apply(CommandBody command);
  std::string whyNotRemove(MemberId member, RemoveNode::Consent consent) const;

  // Runs until the controller has nothing left to do, even after all grace periods. Returns false if it did
  // not get there.
  bool runToRest();
  // Returns the pauses of runToRest() in their order.
  const std::vector<Pause>& pauses() const { return pauses_; }
  // Returns why the voters change no further.
  const std::string& voterReason() const { return controller_->voterReason(); }

 private:
  void elect(MemberId leader);
  Outcome commit(CommandBody command);
  bool turn();
  void respondToProbes(const Actions& actions);
  void changeVoters(const VoterChange& change);
  bool finishCopies();

  ClusterState state_;
  std::set<MemberId> dead_;
  const std::function<bool()> goesOn_;
  const PlanSource plans_;
  ControllerOptions options_;
  ConsensusView consensus_;
  std::optional<Controller> controller_;
  Now now_;
  MonotonicTime wake_{};
  std::vector<Pause> pauses_;
  bool movesCopies_ = false;
  int turnsLeft_ = 5000;
};

}  // namespace clusterkit::explain
