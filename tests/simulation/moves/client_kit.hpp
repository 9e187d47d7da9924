// The library of a simulated program, like kit.go and hook_caller.go in clients/go.
#pragma once

#include <deque>

#include "events/programs/hook_failures.hpp"
#include "simulation/moves/call_runner.hpp"
#include "simulation/moves/followed_map.hpp"
#include "simulation/moves/progress_reporter.hpp"

namespace clusterkit::sim {

// ClientKit calls the hooks one at a time, reports their progress, and says in which roles the program may
// act. It runs on the loop of its process, which must outlive it.
class ClientKit {
 public:
  struct Hooks {
    // It merges the partition from these nodes, and then says whether that has succeeded.
    std::function<void(PartitionId, Owners sources, Respond<bool>)> copy;
    std::function<void(PartitionId)> release;
    std::function<void()> onRoles;  // It is called whenever the program may have gained a role.
    // With this, the program has callbacks: it reads no events, and `copy` gets one source at a time.
    std::function<void(PartitionId, Respond<bool>)> drop = {};
  };

  ClientKit(Process& process, std::string program, Hooks hooks);

  // Waits until the own node has joined, and then begins to report and to call hooks.
  void start();
  // Signs off, and then calls `done`. No further hook begins.
  void stop(const std::function<void()>& done);

  // Returns null before the start.
  SharedState map() const { return isStarted_ ? map_.known() : nullptr; }
  bool isAdmitted() const { return reporter_.letsServe(map_.version()); }
  bool isPrimary(PartitionId partition) const;
  bool isReplica(PartitionId partition) const;
  // Returns the listed owners with the primary first, or none if the program may not act in its own role.
  Owners ownersOf(PartitionId partition) const;

 private:
  ProgramReport report() const;
  void onMap();
  void awaitAdmission(MonotonicTime deadline);
  void oweOwnPartitions();
  void next();
  void fetchEvents();
  void deliver(const ClusterEvent& event);
  void callHook(const PartitionChange& change, const std::function<void()>& then);

  Process& process_;
  const std::string program_, run_;
  const NodeId self_;
  const Hooks hooks_;
  CallRunner calls_;
  LogIndex reportedTopology_;
  FollowedMap map_;
  ProgressReporter reporter_;
  NodeRotation eventSource_;
  HookFailures failures_;
  bool isStarted_ = false, isStopped_ = false;
  SharedState history_;  // The events come from this state.
  EventSeq handled_, missed_;
  std::deque<PartitionId> owed_;  // The hook is called for these without an event, after a start or a gap.
};

}  // namespace clusterkit::sim
