// Limits the entries that the leader sends to all its learners between two ticks. Each learner gets its own
// copy, so one large entry for a hundred learners would otherwise hold the leader's loop, and its heartbeats,
// for longer than an election timeout. Voters are not limited. Only latency depends on it. It does no I/O,
// and is for one thread at a time.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "types.hpp"

namespace clusterkit::raft {

class LearnerBudget {
 public:
  static constexpr std::uint64_t kMaxBytes = 2u << 20;
  static constexpr Duration kPause = std::chrono::milliseconds(1);

  // Counts entries that are sent to a learner. The append that reaches the limit may exceed it.
  void spend(MonotonicTime now, MemberId learner, std::uint64_t bytes) {
    spent_ += bytes;
    last_ = learner;
    if (spent_ >= kMaxBytes) due_ = now + kPause;
  }

  // Returns when renew() must be called, if the budget is used up. Learners get no entries until then.
  std::optional<MonotonicTime> due() const { return due_; }

  // Starts a new budget. Returns the learner that was served last, so that the next one can go first.
  MemberId renew() {
    spent_ = 0;
    due_.reset();
    return last_;
  }

 private:
  std::uint64_t spent_ = 0;
  MemberId last_;
  std::optional<MonotonicTime> due_;
};

}  // namespace clusterkit::raft
