// Changes the consensus, the transport or both, repeatedly, by restarting one node after the other. Sometimes
// it reverts a node's configuration or mistypes its prefix, and corrects that later. Between two changes it
// may add a node.
#pragma once

#include "simulation/cluster.hpp"

namespace clusterkit::sim {

class SwapOperator {
 public:
  explicit SwapOperator(Cluster& cluster) : cluster_(cluster), dice_(cluster.plan().seed ^ 0x73776170u) {}
  void begin();
  void stop() { stopped_ = true; }  // It still finishes the change that it has begun.
  bool isDone();
  std::size_t finished() const { return finished_; }

 private:
  void turn();
  void chooseGoal(SimNode& leader);
  void restartOne();

  Cluster& cluster_;
  Dice dice_;
  PluginSetup goal_;
  std::vector<MemberId> nodes_;  // The last leader has known these.
  MemberId joiner_;
  bool stopped_ = false, changing_ = false;
  std::size_t finished_ = 0;
};

}  // namespace clusterkit::sim
