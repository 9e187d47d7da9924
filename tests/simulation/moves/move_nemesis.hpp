// Injects the faults of a run with data hooks.
#pragma once

#include "simulation/gray/gray_links.hpp"
#include "simulation/moves/program_fleet.hpp"

namespace clusterkit::sim {

// Every fault of MoveNemesis ends by itself. Call it only outside of the processes' tasks. Its arguments must
// outlive it.
class MoveNemesis {
 public:
  MoveNemesis(MoveWorld& world, ProgramFleet& fleet)
      : world_(world), fleet_(fleet), links_(world.cluster, world.dice) {}

  // LoseMachine does not remove the node, which is left to the caller.
  void strike(MoveFault fault, MemberId victim, Duration duration);
  // Ends all programs within a few seconds, and sometimes their nodes too. Each returns at its own time.
  void causeOutage();
  bool isCalm() const { return activeFaults_ == 0; }
  const MoveCounts& injected() const { return injected_; }

 private:
  // These begin a fault, and return what ends it.
  Task harmProgram(MoveFault fault, MemberId victim, Duration duration);
  Task harmNode(MoveFault fault, MemberId victim, Duration duration);
  Task harmLinks(MoveFault fault, MemberId victim);

  void stopDaemon(MemberId member);
  void setLinks(MemberId member, const std::vector<MemberId>& others, const GrayLinks::Faults& faults);
  void after(Duration delay, Task task);

  MoveWorld& world_;
  ProgramFleet& fleet_;
  GrayLinks links_;
  std::size_t activeFaults_ = 0;
  MoveCounts injected_{};
};

}  // namespace clusterkit::sim
