// Tracks how far a follower's log is known to match its leader's, and what the follower has told that leader.
// An acknowledgement is computed when it is sent, and never exceeds what is both verified and durable
// (yugabyte-db#32875). It is valid for one term, is for one thread at a time, and does not fail.
#pragma once

#include <algorithm>

#include "types.hpp"

namespace clusterkit::raft {

class Acknowledgements {
 public:
  LogIndex verified() const { return verified_; }
  void verifyUpTo(LogIndex index) { verified_ = std::max(verified_, index); }
  // Records that a snapshot has replaced the whole log.
  void resetTo(LogIndex index) { verified_ = index; }
  // Returns the highest index that may be acknowledged.
  LogIndex match(LogIndex durable) const { return std::min(verified_, durable); }

  bool isDue() const { return due_; }
  void schedule() { due_ = true; }
  void scheduleIfAdvanced(LogIndex durable) { due_ = due_ || match(durable) > sent_; }
  void cancel() { due_ = false; }

  // Returns the index that the caller must now acknowledge.
  LogIndex take(LogIndex durable) {
    due_ = false;
    sent_ = match(durable);
    return sent_;
  }
  // Records an acknowledgement that was part of another message.
  void noteSent(LogIndex index) { sent_ = std::max(sent_, index); }

 private:
  LogIndex verified_, sent_;
  bool due_ = false;
};

}  // namespace clusterkit::raft
