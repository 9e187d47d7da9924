// The time that commands are stamped with: the leader's wall clock, unless most other clocks say something else. Stamps
// never fall, so one that is hours ahead would date all events of these hours.
//
// The leader hears the clocks of the others with the answers to its probes, and tells its time with each probe. So the
// next leader goes on with the same time. Pure; one thread. Clocks are kept as their distance to this process' monotonic
// clock: a step of one wall clock moves no other.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <vector>

#include "clusterkit/types.hpp"

namespace clusterkit {

// The monotonic clock decides; the wall clock is only written into records.
struct Now {
  MonotonicTime steady;
  WallTime wall;
};

class ClusterClock {
 public:
  static constexpr Duration kTolerated = std::chrono::seconds(1);
  // Without a word from any other clock for so long, this node's own counts: it may have been set right.
  static constexpr Duration kRemembered = std::chrono::seconds(10);

  // The other members, whose clocks count.
  void setOthers(std::span<const MemberId> others);
  void asked(MemberId member, std::uint64_t question, MonotonicTime now);
  // `theirs` 0: a version that does not tell its time.
  void answered(MemberId member, std::uint64_t question, WallTime theirs, Now now);
  // The leader's time, while this node follows.
  void heard(WallTime time, Now now);
  // Nobody else tells the time: this node's clock counts.
  void trustOwn(Now now);

  // Whether this node can lead without asking others for the time first.
  bool isKnown() const;
  // At most kTolerated from the middle of all clocks. Until it is known, this node's own clock.
  WallTime time(Now now) const;
  // The same for a record or another node. Until the time is known, 0, which moves no stamp.
  WallTime tell(Now now);
  // How far this node's clock is ahead of the middle; negative: behind.
  Duration ahead(Now now) const;
  // Other members whose clock is more than kTolerated away, and how far ahead each is.
  std::vector<std::pair<MemberId, Duration>> wrongClocks(Now now) const;

 private:
  struct Clock {
    std::optional<Duration> distance;
    std::uint64_t question = 0;  // 0: none waits for an answer
    MonotonicTime askedAt;
    MonotonicTime answeredAt = MonotonicTime::min();
  };
  bool mostAgree(Now now) const;
  void arrange();

  std::map<MemberId, Clock> others_;
  std::optional<Duration> told_;               // the cluster's time, as last told or heard
  MonotonicTime lastWord_{};                   // of another clock
  std::optional<MonotonicTime> firstAnswer_;   // since this node last followed a leader
  std::optional<Duration> earliest_, latest_;  // between them this node's clock is in the middle of all
};

}  // namespace clusterkit
