// The time with which commands are stamped. It is the leader's wall clock, unless most other clocks disagree.
// Timestamps never decrease, so a single one that is hours ahead would give all events of those hours the
// same date.
//
// The leader learns the other clocks from the responses to its probes, and sends its time with each probe.
// The next leader therefore continues with the same time.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <vector>

#include "clusterkit/types.hpp"

namespace clusterkit {

// Now is one reading of both clocks. Decisions use the monotonic clock, and the wall clock is only written
// into records.
struct Now {
  MonotonicTime steady;
  WallTime wall;
};

// ClusterClock estimates the median of the members' clocks. It stores each clock as an offset from this
// process's monotonic clock, so a step of one wall clock moves no other. It is pure, and belongs to one
// thread.
class ClusterClock {
 public:
  static constexpr Duration kTolerated = std::chrono::seconds(1);
  // If no other clock was heard for this long, this node's own clock applies, because it may have been
  // corrected.
  static constexpr Duration kRemembered = std::chrono::seconds(10);

  // Sets the other members, whose clocks are considered.
  void setOthers(std::span<const MemberId> others);
  // Records that the probe with the number `question` was sent to `member`.
  void asked(MemberId member, std::uint64_t question, MonotonicTime now);
  // Records the response to the member's latest probe, and ignores any other. `theirs` is 0 if the member's
  // version does not send its time.
  void answered(MemberId member, std::uint64_t question, WallTime theirs, Now now);
  // Records the leader's time, while this node is a follower.
  void heard(WallTime time, Now now);
  // Makes this node's clock the cluster's time, for the case that no other node supplies one.
  void trustOwn(Now now);

  // Returns whether this node can lead without first asking the others for the time.
  bool isKnown() const;
  // Returns the cluster's time, which is at most kTolerated from the median of all clocks. Until that is
  // known, returns this node's own time.
  WallTime time(Now now) const;
  // Works like time(), for a time that goes into a record or to another node, and remembers it. Until the
  // time is known, returns 0, which advances no timestamp.
  WallTime issueTimestamp(Now now);
  // Returns how far this node's clock is ahead of the median. Negative means behind.
  Duration ahead(Now now) const;
  // Returns the other members whose clocks are more than kTolerated from the median, and how far ahead each
  // is.
  std::vector<std::pair<MemberId, Duration>> wrongClocks(Now now) const;

 private:
  struct Clock {
    std::optional<Duration> distance;
    std::uint64_t question = 0;  // It is 0 unless a probe awaits its response.
    MonotonicTime askedAt;
    MonotonicTime answeredAt = MonotonicTime::min();
  };
  bool mostAgree(Now now) const;
  void arrange();

  std::map<MemberId, Clock> others_;
  std::optional<Duration> clusterOffset_;  // This is the offset of the time last sent or heard.
  MonotonicTime lastWord_{};               // Another clock was last heard at this time.
  // `firstResponse_` is the first response since this node last followed a leader.
  std::optional<MonotonicTime> firstResponse_;
  // This node's clock is the median while its offset lies between these two.
  std::optional<Duration> earliest_, latest_;
};

}  // namespace clusterkit
