// Grows and shrinks the cluster of a run with data hooks.
#pragma once

#include <set>

#include "simulation/moves/program_fleet.hpp"

namespace clusterkit::sim {

// MoveOperator repeats each request until the state shows its effect. It erases and removes a machine as soon
// as its drain has finished. Its arguments must outlive it.
class MoveOperator {
 public:
  MoveOperator(MoveWorld& world, ProgramFleet& fleet) : world_(world), fleet_(fleet) {}

  // Adds a machine. Its program starts after `programDelay`.
  void join(Duration programDelay);
  // Begins a join, a drain, one of these that is canceled, or a change of the number of copies.
  void changeSomething();
  // Returns whether the member has joined, and three others would stay without it.
  bool canSpare(MemberId member);
  // Removes a node that is gone for good, after `delay`.
  void remove(MemberId member, Duration delay);
  bool isIdle() const { return goals_ == 0; }

 private:
  // A Goal is called with the leader every 100 ms, until it returns true.
  using Goal = std::function<bool(SimNode& leader, const ClusterState& state)>;

  void pursue(Duration delay, Goal goal);
  void propose(SimNode& leader, CommandBody command);
  void drain(MemberId member);
  void drainAndUndrain(MemberId member);
  void cancelRebalance();
  void changeCopies();

  MoveWorld& world_;
  ProgramFleet& fleet_;
  std::set<MemberId> leavers_;
  std::size_t goals_ = 0;
};

}  // namespace clusterkit::sim
