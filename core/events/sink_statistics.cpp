#include "events/sink_statistics.hpp"

namespace clusterkit {

void SinkStatistics::addDelivered(std::size_t events) {
  delivered_ += events;
  failuresInARow_ = 0;
  gaveUpLatest_ = false;
  meters_.delivered.add(static_cast<double>(events));
}

void SinkStatistics::addResentLetter() {
  ++delivered_;
  meters_.delivered.add(1);
}

std::uint64_t SinkStatistics::addRetry() {
  ++failuresInARow_;
  meters_.retries.add(1);
  return ++retries_;
}

void SinkStatistics::addRetryOfPostponedGap() {
  meters_.retries.add(1);
  ++retries_;
}

void SinkStatistics::addGivenUp() {
  ++failuresInARow_;
  ++givenUp_;
  gaveUpLatest_ = true;
  meters_.deadLetters.add(1);
}

void SinkStatistics::settleLetters() {
  recentLetters_ = {};
  gaveUpLatest_ = false;
}

const Gap* SinkStatistics::addIfNewGap(const std::shared_ptr<const ClusterEvent>& event, MonotonicTime now) {
  const auto* gap = std::get_if<Gap>(&event->body);
  if (gap == nullptr || lastGap_.lock() == event) return nullptr;
  lastGap_ = event;
  ++gaps_;
  recentGaps_.add(now);
  recentGapEvents_.add(now, gap->to.value - gap->from.value + 1);
  meters_.gaps.add(1);
  return gap;
}

void SinkStatistics::setGauges(const Gauges& gauges) {
  meters_.lag.set(static_cast<double>(gauges.lag));
  meters_.down.set(gauges.down ? 1 : 0);
  meters_.active.set(gauges.active ? 1 : 0);
  meters_.standby.set(gauges.standby ? 1 : 0);
}

void SinkStatistics::fill(SinkStatus& status, MonotonicTime now) const {
  status.deliveredTotal = delivered_;
  status.retriesTotal = retries_;
  status.deadLettersTotal = givenUp_;
  status.gaveUpLatest = gaveUpLatest_;
  status.gapsTotal = gaps_;
  status.recentDeadLetters = recentLetters_.count(now);
  status.recentGaps = recentGaps_.count(now);
  status.recentGapEvents = recentGapEvents_.count(now);
}

}  // namespace clusterkit
