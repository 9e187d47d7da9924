// Upgrades a cluster that was bootstrapped below kNewestLevel, one member at a time and amid the other
// faults. With Plan::duties it only restarts the members, and the leader raises the level. Without them, it
// proposes the members' new versions and the rise itself.
#pragma once

#include "simulation/cluster.hpp"

namespace clusterkit::sim {

class RollingUpgrade {
 public:
  explicit RollingUpgrade(Cluster& cluster);
  RollingUpgrade(const RollingUpgrade&) = delete;
  RollingUpgrade& operator=(const RollingUpgrade&) = delete;

  void begin();
  void stop() { stopped_ = true; }
  // Returns true if the cluster began below kNewestLevel, and its leader has reached that level.
  bool isFinished() const;

 private:
  void step(SimNode& leader);

  Cluster& cluster_;
  Dice dice_;
  bool stopped_ = false;
};

}  // namespace clusterkit::sim
