// A cluster that exists only in memory: the real controller decides, the real apply changes a copy of the state, and the
// clock jumps to whatever the controller waits for. The consensus commits at once, and every copy of data succeeds.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>

#include "controller/controller.hpp"
#include "explain/explanation.hpp"

namespace clusterkit::explain {

class DryRun {
 public:
  // `dead`: live nodes that answer no more. `goesOn` is asked now and then; after false all calls return early.
  DryRun(const Situation& situation, std::set<MemberId> dead, std::function<bool()> goesOn);

  const ClusterState& state() const { return state_; }
  const ConsensusView& consensus() const { return consensus_; }
  bool isAlive(MemberId member) const { return state_.isLiveMember(member) && !dead_.contains(member); }
  // False: no majority of the voters lives. Then nothing else may be called.
  bool hasLeader() const { return controller_.has_value(); }

  // No copy moves during these three.
  void noticeDeaths();
  Outcome apply(CommandBody command);
  std::string whyNotRemove(MemberId member, RemoveNode::Consent consent) const;

  // Until the controller has nothing left to do, also after all grace times. False: it did not come to an end.
  bool runToRest();

 private:
  void elect(MemberId leader);
  Outcome commit(CommandBody command);
  bool turn();
  void answerProbes(const Actions& actions);
  void changeVoters(const VoterChange& change);
  bool finishCopies();

  ClusterState state_;
  const std::set<MemberId> dead_;
  const std::function<bool()> goesOn_;
  ControllerOptions options_;
  ConsensusView consensus_;
  std::optional<Controller> controller_;
  Now now_;
  MonotonicTime wake_{};
  bool movesCopies_ = false;
  int turnsLeft_ = 5000;
};

}  // namespace clusterkit::explain
