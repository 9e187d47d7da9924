// Owns the current term and vote, knows which batch of the storage plugin contains them, and
// holds the messages that must not leave before that batch is durable. It also limits how often the commit
// index is stored. It lives as long as the node, and is for one thread at a time.
//
// The term only rises, and has at most one vote. A call that would break either rule throws InvariantBroken.
#pragma once

#include <deque>

#include "log.hpp"
#include "ready.hpp"

namespace clusterkit::raft {

class HardStateTracker {
 public:
  // Peers keep asking while a disk hangs. A message beyond this limit is dropped, and the peer asks again.
  static constexpr std::size_t kMaxHeldMessages = 1024;

  HardStateTracker() = default;
  explicit HardStateTracker(const HardState& stored)
      : term_(stored.term), votedFor_(stored.votedFor), writtenCommit_(stored.commit) {}

  Term term() const { return term_; }
  MemberId votedFor() const { return votedFor_; }
  void adoptTerm(Term newer);
  void voteFor(MemberId candidate);

  // Returns whether the term or vote has changed since the last write().
  bool hasChanged() const { return changed_; }
  LogIndex writtenCommit() const { return writtenCommit_; }
  bool isCommitDue(MonotonicTime now, LogIndex commit) const {
    return commit != writtenCommit_ && now >= nextCommitWrite_;
  }
  // Returns the record that the caller must store in `inBatch`.
  HardState write(LogIndex commit, BatchNumber inBatch, MonotonicTime nextCommitWrite);

  // Returns the batch that must be durable before anything is promised in the current term.
  BatchNumber batch(const Durability& durability) const { return changed_ ? durability.nextBatch() : batch_; }
  bool isDurable(const Durability& durability) const { return durability.isDurable(batch(durability)); }

  void sendWhenDurable(Message&& message, const Durability& durability, Ready& ready);
  // Sends the held messages whose batch is durable, in order, and drops those of older terms.
  void releaseHeld(const Durability& durability, Ready& ready);
  void dropHeld() { held_.clear(); }

 private:
  struct HeldMessage {
    BatchNumber until;
    Message message;
  };

  Term term_;
  MemberId votedFor_;
  bool changed_ = false;
  BatchNumber batch_;
  LogIndex writtenCommit_;
  MonotonicTime nextCommitWrite_;
  std::deque<HeldMessage> held_;
};

}  // namespace clusterkit::raft
