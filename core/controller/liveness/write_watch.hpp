// Finds the members that respond to the leader, but do not store its writes.
#pragma once

#include <map>
#include <set>
#include <span>

#include "clusterkit/types.hpp"

namespace clusterkit {

// A member fails writes if its disk is full, if its disk is much slower than that of a majority of the
// voters, or if it has lacked a committed entry for kMaxWriteLag. The last rule needs no cause, so it also
// covers links that lose large messages. Disks that are equally slow do not fail.
//
// An idle cluster shows nothing, so a caller that needs a current verdict writes first (roll_call.hpp). One
// object serves one term of a leader. It is pure, and not thread-safe.
class WriteWatch {
 public:
  static constexpr Duration kMaxWriteLag = std::chrono::seconds(2);

  struct Sample {
    MemberId member;
    bool votes = false;
    LogIndex stored;  // It has acknowledged the entries up to this one.
    bool diskFull = false;
    Duration diskDelay{};  // See ServingStatus::diskDelay.
  };
  // Takes a sample of each member that responds, the leader included. The others are forgotten.
  void observe(std::span<const Sample> samples, LogIndex commit, MonotonicTime now);

  bool fails(MemberId member) const { return failing_.contains(member); }
  // Returns whether the member responds and lacks the committed entry `index`, but has not failed yet.
  bool awaits(MemberId member, LogIndex index) const;

 private:
  struct Lag {
    LogIndex stored, awaited;
    MonotonicTime since;  // `awaited` was committed by then.
  };
  std::map<MemberId, Lag> lags_;
  std::set<MemberId> failing_;
};

}  // namespace clusterkit
