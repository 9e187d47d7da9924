// Cuts the power of all machines of a settled cluster, and checks the invariant ServesAfterAPowerCut.
#pragma once

#include "simulation/cluster.hpp"

namespace clusterkit::sim {

// DurableApplication stands for the servers or stores beside the nodes, which keep their data.
class DurableApplication {
 public:
  virtual ~DurableApplication() = default;
  // Ends all of them. None starts again before powerOn().
  virtual void powerOff() = 0;
  virtual void powerOn(MemberId member) = 0;
  // Returns whether a client's write to the partition has succeeded since the last call for it. It may send
  // another one.
  virtual bool serves(PartitionId partition) = 0;
};

// A random quorum of the nodes returns in a random order. Most of their applications follow, each at its own
// time. Without any operator, every partition must then serve of which an in-sync owner has returned. The
// other machines stay off, so this must be the last phase of a run.
void cutPower(Cluster& cluster, DurableApplication& application);

}  // namespace clusterkit::sim
