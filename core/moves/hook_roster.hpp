// Keeps the record of this node's data hooks (NodeRecord::dataHooks) in step with the processes that call
// them.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "events/programs/hook_run.hpp"

namespace clusterkit {

// HookRoster compares the runs that are alive with the state, and returns the command that makes them agree.
// It is pure and not thread-safe. The caller passes the time, and a state that has this run of the node.
class HookRoster {
 public:
  explicit HookRoster(NodeRun self) : self_(self) {}

  // Call it before the other functions, whenever the runs or the state may have changed. A program that the
  // state has from before this node's start is awaited for `lease`.
  void update(const ClusterState& state, std::span<const HookRun> runs, Duration lease, MonotonicTime now);
  // Records that the hook's last run has signed off.
  void noteCleanStop(const std::string& hook) { stoppedCleanly_.insert(hook); }

  // Returns the command that is due. It assumes that the command may be applied from now on.
  std::optional<SetDataHooks> takeCommand();
  // Returns whether the node's hooks are left out of the state, and so need no admission.
  bool isExempt() const { return isExempt_; }
  // Returns whether the state has exactly the runs that are alive.
  bool isCurrent() const { return isCurrent_; }
  // Returns the index from which on the state shows the run as alive. There is none if it does not, or if a
  // command that says otherwise may still be applied.
  std::optional<LogIndex> admittedAt(std::uint64_t run) const;

 private:
  struct Known {
    MonotonicTime firstSeenAt;
    bool isAdopted = false;  // It ran already when the cluster began to record data hooks.
    LogIndex admittedAt = {};
  };
  using Hooks = std::map<std::string, std::set<std::uint64_t>>;

  Hooks aliveHooks(const ClusterState& state, const NodeRecord& node, std::span<const HookRun> runs,
                   MonotonicTime now);
  void addAbsentHooks(const ClusterState& state, const NodeRecord& node, bool awaitsPrograms, Hooks& wanted);
  void holdBackNewPrograms(const NodeRecord& node, std::span<const HookRun> runs, Hooks& wanted) const;

  const NodeRun self_;
  std::optional<MonotonicTime> startedAt_;
  std::map<std::uint64_t, Known> alive_;
  std::set<std::uint64_t> seen_;  // The state has these runs, and they have reported since the node's start.
  std::set<std::string> stoppedCleanly_;
  // A command for the record's present version has left these runs out.
  std::set<std::uint64_t> withdrawn_, recorded_;
  LogIndex version_;
  std::optional<SetDataHooks> due_;
  bool isCurrent_ = false, isExempt_ = false;
};

}  // namespace clusterkit
