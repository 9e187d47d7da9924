// The timer, the limit and the retry with which the leader proposes the end of what has expired.
#pragma once

#include <cstddef>
#include <optional>

#include "cluster/replication/coordinator.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

// ExpirySource tells an ExpiryProposer when something expires, and builds the commands that end it.
class ExpirySource {
 public:
  // Returns when the next end is due, or MonotonicTime::max() if none is.
  virtual MonotonicTime nextExpiry() const = 0;
  // Returns when other work is due, which the limit of open ends must not delay.
  virtual MonotonicTime nextOtherWork() const { return MonotonicTime::max(); }
  // Proposes what is due now, with at most `maxEnds` calls of ExpiryProposer::proposeEnd().
  virtual void proposeDue(std::size_t maxEnds) = 0;

 protected:
  ~ExpirySource() = default;
};

// ExpiryProposer calls its source whenever something is due, and submits the source's commands to this node's
// log. It never forwards them to another leader.
//
// It exists for one term, and runs on the node loop. The loop, the coordinator and the source must outlive
// it.
class ExpiryProposer {
 public:
  // Receives the result of a proposal. If the command was not committed, or if that is unknown, `retryAt` is
  // the time at which an end should become due again. A handler runs once, never inside the proposing call,
  // and also after the proposer has been destroyed, so it must guard what it captures.
  using Done = UniqueFunction<void(const WriteResult& result, std::optional<MonotonicTime> retryAt)>;

  // At most `maxOpenEnds` ends wait for their results at a time. The constructor does not call the source.
  ExpiryProposer(EventLoop& loop, Coordinator& coordinator, ExpirySource& source, std::size_t maxOpenEnds);

  // Starts the timer for the source's next work, unless it fires by then anyway. Call it whenever that time
  // may have become earlier. The proposer calls it itself after proposeDue() and after each Done.
  void schedule();

  // Proposes a command that counts against `maxOpenEnds` until its result arrives.
  void proposeEnd(CommandBody command, Done done) { submit(std::move(command), 1, std::move(done)); }
  // Proposes a command that does not count against the limit.
  void proposeOther(CommandBody command, Done done) { submit(std::move(command), 0, std::move(done)); }

 private:
  void onTimer();
  void submit(CommandBody command, std::size_t ends, Done done);

  EventLoop& loop_;
  Coordinator& coordinator_;
  ExpirySource& source_;
  const std::size_t maxOpenEnds_;
  std::size_t openEnds_ = 0;  // openEnds_ <= maxOpenEnds_
  LoopTimer timer_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
