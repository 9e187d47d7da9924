// Writes and linearizable reads.
#pragma once

#include "cluster/model/outcome.hpp"
#include "facade/answer.hpp"

namespace clusterkit::facade {

// Proposer submits commands and read barriers. Any thread may call it, and no call blocks.
class Proposer {
 public:
  virtual ~Proposer() = default;

  // Proposes a command at the leader, whichever node that is. `done` gets the outcome after this node has
  // published a state that contains the command, so the client's next read here sees its own write. The
  // exception is a node with a full disk, which learns the outcome from the leader.
  virtual void propose(CommandBody body, WriteOptions options, Callback<Outcome> done) = 0;
  // Waits for a linearizable read point. When `done` gets an index, StateReader::state() contains every write
  // that was acknowledged before the call.
  virtual void readBarrier(MonotonicTime deadline, Callback<LogIndex> done) = 0;
};

}  // namespace clusterkit::facade
