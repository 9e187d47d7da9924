// The parts of a node that need its identity.
#pragma once

#include "controller/announcer.hpp"
#include "controller/leader_duties.hpp"
#include "controller/leader_gate.hpp"
#include "node/access_memory.hpp"
#include "node/member_machines.hpp"
#include "node/membership_log.hpp"
#include "node/node_api.hpp"
#include "node/settings_check.hpp"
#include "node/source_recorder.hpp"
#include "node/startup.hpp"
#include "node/status_tracker.hpp"
#include "services/agent/server_watch.hpp"
#include "services/agent/service_agent.hpp"

namespace clusterkit {

// LocalMember owns everything that acts as this member of the cluster: the leader's duties, the status, the
// facade for the front ends, the announcer and the service agent. Use it on the node loop, except for
// cluster().
class LocalMember {
 public:
  // `startup` must be open, and the coordinator attached to its plugins. All arguments must outlive the
  // object.
  LocalMember(NodeBase& base, Startup& startup, const Settings& settings);

  // Reads what earlier runs have recorded about authentication and lost writes, and then calls `done`. No
  // request may be served before that.
  void loadMarks(UniqueFunction<void()> done);

  const NodeSpec& self() const { return self_; }
  // Returns the record that this node would have in the cluster with `settings`.
  NodeSpec describe(const Settings& settings) const;
  // Adopts `self` as this node's record, after the cluster has committed it.
  void described(const NodeSpec& self);
  // Applies the current settings after a reload.
  void reconfigure();
  // Reports that the consensus has stopped for good because of `problem`, and completes the requests that
  // wait for an entry to be applied.
  void endConsensus(const std::string& problem);
  // Works like endConsensus() for a regular stop, and reports no problem.
  void stop();

  // Returns the facade, which any thread may use.
  const facade::Cluster& cluster() const { return cluster_; }
  LeaderDuties& duties() { return duties_; }
  LeaderGate& gate() { return gate_; }
  StatusTracker& status() { return status_; }
  ServiceAgent& services() { return services_; }
  AccessMemory& accessMemory() { return accessMemory_; }
  MemberMachines& machines() { return machines_; }

 private:
  ClusterFacts describeCluster(EventLoop& loop) const;
  Exposure exposure() const;
  void markOldCopy();

  NodeBase& base_;
  Startup& startup_;
  const Settings& settings_;
  NodeSpec self_;
  LeaderDuties duties_;
  LeaderGate gate_;
  // status_ precedes api_, and so observes each state first. A client that gets a response therefore sees a
  // status that is at least as new.
  StatusTracker status_;
  NodeApi api_;
  const facade::Cluster cluster_{api_, api_, status_, api_, &duties_.plans()};
  Announcer announcer_;
  MembershipLog membershipLog_;
  ServiceAgent services_;
  ServerWatch serverWatch_;
  SettingsCheck settingsCheck_;
  AccessMemory accessMemory_;
  MemberMachines machines_;
  SourceRecorder sourceRecorder_;
};

}  // namespace clusterkit
