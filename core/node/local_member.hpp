// Everything that speaks in the name of this node, once it knows who it is. [loop] unless tagged.
#pragma once

#include "controller/announcer.hpp"
#include "controller/leader_duties.hpp"
#include "controller/leader_gate.hpp"
#include "node/access_memory.hpp"
#include "node/membership_log.hpp"
#include "node/node_api.hpp"
#include "node/settings_check.hpp"
#include "node/startup.hpp"
#include "node/status_tracker.hpp"
#include "services/agent/service_agent.hpp"

namespace clusterkit {

class LocalMember {
 public:
  // `startup` is open, and the coordinator attached to its plugins. All outlive it.
  LocalMember(NodeBase& base, Startup& startup, const Settings& settings, const ChosenPlugins& plugins);

  const NodeSpec& self() const { return self_; }
  NodeSpec describe(const Settings& settings) const;
  void described(const NodeSpec& self);  // the cluster has taken it
  void reconfigure();                    // the settings have changed
  void endConsensus(const std::string& problem);
  void stop();

  const facade::Cluster& cluster() const { return cluster_; }  // [any]
  LeaderDuties& duties() { return duties_; }
  StatusTracker& status() { return status_; }
  ServiceAgent& services() { return services_; }
  AccessMemory& accessMemory() { return accessMemory_; }

 private:
  ClusterFacts describeCluster(EventLoop& loop) const;
  Exposure exposure() const;

  Startup& startup_;
  const Settings& settings_;
  NodeSpec self_;
  LeaderDuties duties_;
  LeaderGate gate_;
  StatusTracker status_;  // before api_: who is answered sees the status that goes with the answer
  NodeApi api_;
  const facade::Cluster cluster_{api_, api_, status_, api_};
  Announcer announcer_;
  MembershipLog membershipLog_;
  ServiceAgent services_;
  SettingsCheck settingsCheck_;
  AccessMemory accessMemory_;
};

}  // namespace clusterkit
