// Counts the results of one sink's deliveries, so that its status and its metrics always agree. The totals
// start at zero with each instance. The metrics must outlive it, and it is not thread-safe.
#pragma once

#include <memory>
#include <string>

#include "cluster/model/event.hpp"
#include "events/recent_failures.hpp"
#include "events/sink_meters.hpp"
#include "events/sink_status.hpp"

namespace clusterkit {

class SinkStatistics {
 public:
  struct Gauges {
    std::uint64_t lag;
    bool down, active, standby;
  };

  SinkStatistics(MetricsSink& metrics, const std::string& sink) : meters_(metrics, sink) {}

  void addDelivered(std::size_t events);
  // A dead letter that was sent again counts as delivered, but does not end a series of failures.
  void addResentLetter();
  // Returns the number of retries so far.
  std::uint64_t addRetry();
  // This failure says nothing about other events, so failuresInARow() does not count it.
  void addRetryOfPostponedGap();
  void addGivenUp();
  void addKeptLetter(MonotonicTime now) { recentLetters_.add(now); }
  // Ends the reports of recent dead letters, because none is left.
  void settleLetters();
  // Returns the event's gap, or null if the event is no gap or is the one that was counted last.
  const Gap* addIfNewGap(const std::shared_ptr<const ClusterEvent>& event, MonotonicTime now);
  void addDuration(Duration took) { meters_.seconds.observe(std::chrono::duration<double>(took).count()); }
  void setGauges(const Gauges& gauges);

  std::uint64_t delivered() const { return delivered_; }
  std::uint64_t failuresInARow() const { return failuresInARow_; }
  // Sets the totals and the recent counts, and leaves the other fields.
  void fill(SinkStatus& status, MonotonicTime now) const;

 private:
  SinkMeters meters_;
  std::uint64_t delivered_ = 0, retries_ = 0, givenUp_ = 0, gaps_ = 0, failuresInARow_ = 0;
  bool gaveUpLatest_ = false;
  RecentFailures recentLetters_, recentGaps_, recentGapEvents_;
  std::weak_ptr<const ClusterEvent> lastGap_;
};

}  // namespace clusterkit
