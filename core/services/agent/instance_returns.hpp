// Takes back the cluster-wide instances that moved to other nodes while this node was away.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "cluster/replication/coordinator.hpp"
#include "facade/answer.hpp"
#include "runtime/log.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

// InstanceReturns registers each instance again once this run of the node is active and healthy. Apply does
// not do that at the rejoin, because the node must first have dropped its outdated results, which would make
// the instance critical or deregister it.
//
// A failed proposal is repeated, and a refusal is logged. An instance whose IDs this node now uses otherwise
// stays where it is. Use and destroy the object on the loop of the checks.
class InstanceReturns {
 public:
  // The function must call back later on the same loop, and not after this object has been destroyed.
  using Propose = std::function<void(CommandBody, facade::Callback<Outcome>)>;
  // All references must outlive the object.
  InstanceReturns(EventLoop& loop, const Coordinator& coordinator, Log& log, NodeId self, std::uint64_t boot,
                  Propose propose);

  // Takes the result of instancesMovedFrom(). The node's checks must reflect the same state.
  void add(const std::vector<std::string>& keys);

 private:
  void proposeNext();
  void takeBack(ServiceRecord service);

  const Coordinator& coordinator_;
  Log& log_;
  const NodeId self_;
  const std::uint64_t boot_;
  const Propose propose_;
  std::set<std::string> waiting_;  // These are keys of ClusterState::services.
  std::size_t inFlight_ = 0;
  LoopTimer retry_;
};

}  // namespace clusterkit
