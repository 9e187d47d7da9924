// Speaks for the data hooks of one node: it tells the cluster which of them run, and what they have copied.
#pragma once

#include <atomic>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "base/hook_reports.hpp"
#include "base/lifetime.hpp"
#include "cluster/replication/coordinator.hpp"
#include "moves/copy_ledger.hpp"
#include "moves/hook_roster.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

// CopyAgent connects HookRoster and CopyLedger to the log. A proposal that fails is made again. It runs on
// the node loop, except for mayCallbacksServe(), and what it is given must outlive it.
class CopyAgent final : public ClusterObserver {
 public:
  struct Parts {
    EventLoop& loop;
    Log& log;
    Coordinator& coordinator;
    NodeRun self;
    std::function<std::vector<HookRun>()> runs;  // It returns the runs that are alive now.
    std::function<Duration()> programLease;      // It returns how long a silent program counts as alive.
    std::string embeddedHook = kCallbacks;       // mayCallbacksServe() is about this hook.
  };

  // Registers itself with the coordinator.
  explicit CopyAgent(Parts parts);
  CopyAgent(const CopyAgent&) = delete;
  CopyAgent& operator=(const CopyAgent&) = delete;

  // Call it when a run may have appeared, advanced or ended. It is cheap.
  void wake() { wake_.startNoLaterThan(parts_.loop.now()); }
  // Returns what a program must know, right after its report has become one of the runs.
  ProgramGrant grantFor(const std::string& hook, const std::string& run);
  // Returns why this node cannot have a program with callbacks for the service, or an empty string.
  // There is no result until the state has this run of the node.
  std::optional<std::string> whyNoCallbacks(const std::string& service) const;
  // Records that a hook's last run has signed off. `done` is called once the state shows that, so that other
  // owners have taken over, or after a second.
  void signOff(const std::string& hook, Task done);
  // Records that these hooks of the node's own process are about to stop with it.
  void signOffWithNode(std::set<std::string> hooks);
  // [any] Returns whether the embedding program may serve: the published state reflects its start, and it has
  // not signed off.
  bool mayCallbacksServe() const { return mayCallbacksServe_; }
  // Proposes nothing more. Call it before the sinks stop, which is no sign that they are gone for good.
  void stop() { isStopped_ = true; }

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  // A Lane has one proposal at a time.
  struct Lane {
    bool isBusy = false;
    MonotonicTime notBefore{};
  };

  // Returns the runs, or nullopt while the state does not have this run of the node.
  std::optional<std::vector<HookRun>> updateRoster();
  void work();
  bool isReady(const Lane& lane) const { return !lane.isBusy && parts_.loop.now() >= lane.notBefore; }
  void propose(Lane& lane, CommandBody command);
  void awaitSignOff(const std::string& hook, MonotonicTime deadline, Task done);

  const Parts parts_;
  HookRoster roster_;
  CopyLedger ledger_;
  Lane rosterLane_, ledgerLane_;
  LogIndex topologyIndex_;
  std::set<std::string> signedOff_;  // These hooks end with the node, and count as down until then.
  bool recordsHooks_ = false, isStopped_ = false;
  std::atomic<bool> mayCallbacksServe_ = false;
  LoopTimer wake_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
