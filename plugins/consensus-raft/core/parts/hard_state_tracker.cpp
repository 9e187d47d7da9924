#include "parts/hard_state_tracker.hpp"

#include <utility>

#include "invariant.hpp"

namespace clusterkit::raft {

void HardStateTracker::adoptTerm(Term newer) {
  ensure(newer > term_, "TermNeverFalls",
         [&] { return std::to_string(term_.value) + " to " + std::to_string(newer.value); });
  term_ = newer;
  votedFor_ = MemberId{};
  changed_ = true;
}

void HardStateTracker::voteFor(MemberId candidate) {
  if (votedFor_ == candidate) return;
  ensure(!votedFor_, "OneVotePerTerm", [&] {
    return "term " + std::to_string(term_.value) + ": voted for " + std::to_string(votedFor_.value) +
           ", asked for " + std::to_string(candidate.value);
  });
  votedFor_ = candidate;
  changed_ = true;
}

HardState HardStateTracker::write(LogIndex commit, BatchNumber inBatch, MonotonicTime nextCommitWrite) {
  if (std::exchange(changed_, false)) batch_ = inBatch;
  writtenCommit_ = commit;
  nextCommitWrite_ = nextCommitWrite;
  return HardState{term_, votedFor_, commit};
}

void HardStateTracker::sendWhenDurable(Message&& message, const Durability& durability, Ready& ready) {
  if (isDurable(durability)) {
    ready.messages.push_back(std::move(message));
  } else if (held_.size() < kMaxHeldMessages) {
    held_.push_back({batch(durability), std::move(message)});
  }
}

void HardStateTracker::releaseHeld(const Durability& durability, Ready& ready) {
  while (!held_.empty() && durability.isDurable(held_.front().until)) {
    if (held_.front().message.term == term_) ready.messages.push_back(std::move(held_.front().message));
    held_.pop_front();
  }
}

}  // namespace clusterkit::raft
