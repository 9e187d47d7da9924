// Warns of addresses in the service registry and among the members that clients cannot use.
#pragma once

#include <set>
#include <string>

#include "cluster/replication/coordinator.hpp"
#include "config/settings.hpp"
#include "node/status_tracker.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

// AddressWatch notices two things: a service of this node is published with a loopback address although the
// node is not on loopback, and this node's DNS cannot resolve members that advertise host names. It logs each
// finding once, and keeps it in the node's status, for `clusterkit check`, as long as it holds.
//
// It examines the changes of the state once a second. Use it on the node loop.
class AddressWatch {
 public:
  // All arguments but `settings` must outlive the object. Only keys that need a restart are read from it.
  AddressWatch(EventLoop& loop, const Coordinator& coordinator, StatusTracker& status, Log& log,
               const Settings& settings);

 private:
  void examine();
  void noteServices(const ClusterState& state);
  void noteMembers(const ClusterState& state);
  std::string loopbackWarning() const;
  std::string dnsWarning() const;

  const Coordinator& coordinator_;
  StatusTracker& status_;
  Log& log_;
  const NodeId self_;
  const bool servesOtherMachines_, lacksRecursors_;
  // These are the collections at the last examination.
  decltype(ClusterState::services) services_;
  decltype(ClusterState::nodes) nodes_;
  // These are the IDs of this node's instances on loopback, and of the members that advertise a host name.
  std::set<std::string> onLoopback_, withHostName_;
  std::set<std::string> loggedServices_;
  bool loggedDns_ = false;
  std::vector<std::string> published_;
  LoopTimer timer_;
};

}  // namespace clusterkit
