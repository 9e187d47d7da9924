// Writes, and the point from which a read is linearizable. [any], and no call blocks.
#pragma once

#include "cluster/model/outcome.hpp"
#include "facade/answer.hpp"

namespace clusterkit::facade {

class Proposer {
 public:
  virtual ~Proposer() = default;

  // Proposes at the leader, wherever it is. The callback comes after this node has published a state that
  // contains the command, so that the client's next read here sees its own write.
  virtual void propose(CommandBody body, WriteOptions options, Callback<Outcome> done) = 0;
  // A linearizable read point: when it comes, state() contains every write acknowledged before the call.
  virtual void readBarrier(MonotonicTime deadline, Callback<LogIndex> done) = 0;
};

}  // namespace clusterkit::facade
