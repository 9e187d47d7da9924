// Follows one leadership transfer at a time, from its start until the next leader is known or the transfer
// times out. A client that has asked for it gets exactly one outcome, Ok or Timeout. The caller sends the
// messages, and steps down. The object lives as long as the node, because a transfer outlasts the leadership
// that it ends. It is for one thread at a time.
#pragma once

#include <optional>

#include "options.hpp"
#include "progress.hpp"
#include "ready.hpp"

namespace clusterkit::raft {

class LeadershipTransfer {
 public:
  struct Request {
    MemberId to;
    bool isNamed = false;          // The client has chosen `to`. Otherwise, any other leader is a success.
    std::optional<Handle> handle;  // This is empty if the leader itself has decided to hand over.
  };

  LeadershipTransfer(const Options& options, MemberId self)
      : timeout_(options.electionTimeout), self_(self) {}

  bool isActive() const { return request_.to != MemberId{}; }
  MemberId target() const { return request_.to; }
  MonotonicTime deadline() const { return isActive() ? deadline_ : MonotonicTime::max(); }

  // No transfer may be active. `commitTime` is how long an entry currently takes to be committed.
  void begin(MonotonicTime now, const Request& request, Duration commitTime);
  // Returns true, once per transfer, when the target has the whole log. The caller then sends TimeoutNow.
  bool tryTellTarget(const Followers& followers, LogIndex lastIndex);
  // Returns whether the active transfer shows that this node should not lead. `followers` must contain the
  // target and all other voters.
  bool isStuck(MonotonicTime now, const Configuration& configuration, const Followers& followers,
               LogIndex lastIndex) const;
  void waitUntil(MonotonicTime time) { deadline_ = time; }

  // Both functions end the transfer, if one is active.
  void noteLeader(MemberId leader, Ready& ready);
  void giveUp(Ready& ready) { end(OutcomeCode::Timeout, ready); }

 private:
  void end(OutcomeCode code, Ready& ready);

  Duration timeout_;
  MemberId self_;
  Request request_;
  MonotonicTime begunAt_, deadline_;
  bool timeoutNowSent_ = false;
};

}  // namespace clusterkit::raft
