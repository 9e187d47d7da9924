// The backlogs of a simulated node's sinks: the real code on the node's simulated disk, which is slow, fills
// up, hangs and loses power. It also knows which events a backlog must not lose.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "cluster/replication/coordinator.hpp"
#include "events/backlog/sink_backlog.hpp"
#include "simulation/plan.hpp"
#include "simulation/workloads/sink_parts.hpp"
#include "simulation/world/disk.hpp"

namespace clusterkit::sim {

// It exists for one run of a node, and serves as its disk worker. All arguments must outlive it.
class SimBacklogs final : public ClusterObserver, private Workers {
 public:
  SimBacklogs(const SinkParts& parts, const Plan& plan, Disk& disk, Log& log, Coordinator& coordinator);

  // Returns null if the plan has no backlogs.
  std::shared_ptr<SinkBacklog> make(const std::string& sink);
  // Returns true if the gap has an event that this run has applied, or that any run has written.
  bool mustHaveKept(const std::string& sink, const Gap& gap);

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  bool tryRun(Task work) override;
  void runNext();

  const SinkParts parts_;
  const Plan& plan_;
  Disk& disk_;
  Log& log_;
  NoMetrics metrics_;
  std::deque<Task> work_;
  std::map<std::string, std::set<EventSeq>> applied_;
};

}  // namespace clusterkit::sim
