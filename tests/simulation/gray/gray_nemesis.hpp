// Injects the fault of a GrayPlan, and maintains it until heal(). It knows which nodes are unaffected.
#pragma once

#include <vector>

#include "simulation/gray/gray_links.hpp"
#include "simulation/gray/gray_plan.hpp"

namespace clusterkit::sim {

class GrayNemesis {
 public:
  GrayNemesis(Cluster& cluster, const GrayPlan& plan, Dice& dice);

  // The cluster must have a leader.
  void inject();
  // Kills the node that leads now, and leaves it down. The cluster must have a leader.
  void crashLeader();
  // Gives a member that was added after inject() the same bad links as the others.
  void include(MemberId added);
  void heal();

  // Returns whether the node is neither a victim nor killed. A fault that hits all nodes alike has no
  // victims.
  bool isHealthy(MemberId member) const;

 private:
  void chooseVictims();
  void harm(MemberId victim);
  void harmEverybody();
  void harmLink(MemberId victim, MemberId peer);
  void resetConnection(MemberId victim);
  void restartRepeatedly(MemberId victim);

  Cluster& cluster_;
  const GrayPlan& plan_;
  Dice& dice_;
  GrayLinks links_;
  MemberId leader_;  // It led when the fault began.
  std::vector<MemberId> victims_;
  bool healed_ = false;
};

}  // namespace clusterkit::sim
