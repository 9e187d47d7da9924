#include "facade/load_history.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit::facade {
namespace {

LoadSample::Calls totalOf(const MetricsRegistry& metrics, std::string_view timing) {
  LoadSample::Calls total;
  for (const MetricFamily::Sample& sample : metrics.samples(timing)) {
    total.count += sample.count;
    total.time += std::chrono::duration_cast<Duration>(std::chrono::duration<double>(sample.value));
  }
  return total;
}

LoadSample::Calls callsSince(const LoadSample::Calls& before, const LoadSample::Calls& now) {
  return {now.count - before.count, std::max(Duration(), now.time - before.time)};
}

std::uint64_t entriesBetween(LogIndex from, LogIndex to) { return to.value - std::min(from, to).value; }

}  // namespace

void LoadHistory::note(const Moment& moment) {
  if (before_ && moment.now - before_->at < kStep) return;
  const Totals totals{moment.now, moment.applied, totalOf(metrics_, "clusterkit_write_seconds"),
                      totalOf(metrics_, "clusterkit_linearizable_read_seconds"),
                      totalOf(metrics_, "clusterkit_commit_seconds")};
  const std::optional<Totals> before = std::exchange(before_, totals);
  if (!before) return;
  LoadSample sample{moment.wall, moment.now - before->at, entriesBetween(before->applied, moment.applied)};
  sample.writes = callsSince(before->writes, totals.writes);
  sample.reads = callsSince(before->reads, totals.reads);
  sample.commits = callsSince(before->commits, totals.commits);
  sample.applyLag = entriesBetween(moment.applied, moment.last);
  for (const MetricFamily::Sample& sink : metrics_.samples("clusterkit_sink_lag_events"))
    sample.sinkLag = std::max(sample.sinkLag, static_cast<std::uint64_t>(sink.value));
  const std::lock_guard lock(mutex_);
  if (samples_.size() == kSamples) samples_.pop_front();
  samples_.push_back(sample);
}

std::vector<LoadSample> LoadHistory::samples() const {
  const std::lock_guard lock(mutex_);
  return {samples_.begin(), samples_.end()};
}

}  // namespace clusterkit::facade
