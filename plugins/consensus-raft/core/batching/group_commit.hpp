// When clients' commands go into the log: at once, or a moment later with others.
//
// A batch costs every node a message, a transaction and a sync, however many commands are in it. Clients that
// write again once they have their answer are answered together by one commit, and come back together. Were
// the first of them appended at once, the others would make a batch of their own behind it, and the two would
// go on like that, each half as large as it could be. So the first ones wait until nearly all are there that
// wrote at the same time before, or until their patience ends. Many clients take longer to come back, so the
// patience grows with their number. Very many form two groups: one is written while the other is served.
//
// The same idea as PostgreSQL's commit_delay, which commit_siblings keeps from those who write alone.
#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>

#include "types.hpp"

namespace clusterkit::raft {

class GroupCommit {
 public:
  static constexpr std::size_t kLeastCompany = 4;  // fewer do not wait for each other
  static constexpr std::size_t kEnough = 60;       // so many share the cost of a batch well enough
  static constexpr std::size_t kCompanyPerPatience = 12, kMaxPatiences = 5;

  // `waiting` commands are not in the log yet, `underWay` are and have no answer. True: they are to wait,
  // until due() at the latest.
  bool holdsBack(MonotonicTime now, std::size_t waiting, std::size_t underWay, Duration patience) {
    company_ = std::max(company_, waiting + underWay);
    if (patience <= Duration::zero() || company_ < kLeastCompany) return false;
    if (waiting >= std::min(company_ - company_ / 8, std::max(kEnough, company_ / 2))) return false;
    const auto patiences = std::clamp<std::size_t>(company_ / kCompanyPerPatience, 1, kMaxPatiences);
    if (!due_) due_ = now + patience * static_cast<int>(patiences);
    return now < *due_;
  }
  std::optional<MonotonicTime> due() const { return due_; }

  // The commands that waited go into the log now.
  void leaves(std::size_t waited, std::size_t underWay) {
    company_ = waited + underWay;
    due_.reset();
  }

 private:
  std::size_t company_ = 0;  // how many wrote at the same time: since the last batch left, or with it
  std::optional<MonotonicTime> due_;
};

}  // namespace clusterkit::raft
