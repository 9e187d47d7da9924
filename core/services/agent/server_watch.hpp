// Tells the shutdown of a machine from the restart of its daemon.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>

#include "cluster/replication/coordinator.hpp"
#include "runtime/timer.hpp"
#include "services/checks/probe.hpp"
#include "services/spec/check_rules.hpp"

namespace clusterkit {

// The leader waits for a node that has stopped cleanly, because its server may still be serving. That node
// runs no health checks, so the leader's ServerWatch connects to the server's port meanwhile. A server counts
// as stopped if it refuses, or if it has accepted before and no longer does. Silence alone proves nothing,
// because a firewall may separate the leader from the server.
//
// Use it on the node loop. All references must outlive it.
class ServerWatch final : public ClusterObserver {
 public:
  // The listener gets all stopping nodes whose server has stopped, whenever that set changes.
  using Listener = std::function<void(const std::set<MemberId>&)>;
  ServerWatch(EventLoop& loop, Coordinator& coordinator, Log& log, const CheckRules& rules,
              Listener listener);

  // The watch connects only to the targets that the rules allow to health checks.
  void configure(const CheckRules& rules);
  void stop();

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role role, Term, MemberId) override;
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  struct Server {
    std::unique_ptr<CheckProbe> probe;
    bool connecting = false, hasAccepted = false;
  };

  void selectServers();
  void probeServers();
  void record(MemberId node, const CheckResult& result);

  EventLoop& loop_;
  Coordinator& coordinator_;
  Log& log_;
  const Listener listener_;
  std::shared_ptr<const TargetRules> targets_;
  HostLookup names_;
  ScriptRuns scripts_;
  bool leads_ = false;
  LogIndex topology_;
  std::map<MemberId, Server> servers_;
  std::set<MemberId> stopped_;
  LoopTimer timer_;
};

}  // namespace clusterkit
