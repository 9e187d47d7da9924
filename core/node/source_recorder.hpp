// Keeps the replicated record of the addresses from which this node's machine connects to the members.
#pragma once

#include <string>
#include <vector>

#include "cluster/replication/coordinator.hpp"
#include "node/member_machines.hpp"
#include "runtime/loop_mailbox.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

// SourceRecorder asks the kernel on a worker whenever the members change, and every few seconds. It proposes
// SetSourceAddresses only if the record differs from what source_choice.hpp chooses. It has no timer unless
// the cluster is protected and reaches beyond loopback.
//
// Use it on the node loop.
class SourceRecorder {
 public:
  // All references must outlive the object, and `machines` must not change once the object is destroyed.
  SourceRecorder(EventLoop& loop, Workers& workers, Coordinator& coordinator, MemberMachines& machines,
                 Log& log, NodeRun self);

 private:
  void examine();
  void record(const std::vector<std::string>& addresses);
  // An empty `problem` means that the round has succeeded.
  void endRound(const std::string& problem);

  EventLoop& loop_;
  Workers& workers_;
  Coordinator& coordinator_;
  const MemberMachines& machines_;
  Log& log_;
  const NodeRun self_;
  bool isInRound_ = false;
  bool isOutdated_ = false;  // The members have changed during the round.
  std::string loggedProblem_;
  LoopMailbox mailbox_;
  LoopTimer nextRound_;
};

}  // namespace clusterkit
