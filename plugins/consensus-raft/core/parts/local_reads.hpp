// Tracks the reads of this node's own clients outside of a leader's rounds. At a follower, a read first waits
// for a read index from the leader. In any role, it then waits until the state machine has reached that
// index. One request to the leader is in flight at a time, and its response confirms only reads that arrived
// before the request was first sent.
//
// Each read ends with Ok or Timeout, unless takeForwarded() removes it. The object lives as long as the node,
// and is for one thread at a time.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "parts/apply_cursor.hpp"
#include "parts/read_rounds.hpp"
#include "ready.hpp"

namespace clusterkit::raft {

class LocalReads {
 public:
  // `lastId` must be random, because a response to an earlier run of this member may still be in flight.
  LocalReads(const Options& options, RequestId lastId)
      : readTimeout_(options.readTimeout), retryAfter_(2 * options.heartbeatInterval), lastId_(lastId) {}

  std::size_t size() const { return asked_.size() + waiting_.size() + confirmed_.size(); }

  void forward(const PendingRead& read) { waiting_.push_back(read); }
  // Returns the request to send now. A request is repeated if its response is late or the leader has changed.
  std::optional<RequestId> nextRequest(MonotonicTime now, MemberId leader);
  // Returns true if the response has confirmed the request in flight, so that the next one may be sent.
  bool noteReply(MonotonicTime now, const ReadIndexReply& reply, const ApplyCursor& cursor, Ready& ready);
  // Removes the reads that have no index yet, for a node that has become the leader.
  std::vector<PendingRead> takeForwarded();

  // Finishes the read at once if the state machine has reached `index`, and otherwise in finishApplied().
  void confirm(const PendingRead& read, LogIndex index, const ApplyCursor& cursor, Ready& ready);
  void finishApplied(LogIndex applied, Ready& ready);
  void expire(MonotonicTime now, Ready& ready);

 private:
  Duration readTimeout_, retryAfter_;
  RequestId lastId_;
  MemberId askedOf_;
  MonotonicTime askedAt_;
  std::vector<PendingRead> asked_, waiting_;  // These belong to the request in flight, and to the next one.
  std::multimap<LogIndex, PendingRead> confirmed_;
};

}  // namespace clusterkit::raft
