#include "controller/liveness/write_watch.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace clusterkit {

void WriteWatch::observe(std::span<const Sample> samples, LogIndex commit, MonotonicTime now) {
  // A majority of the voters is needed. Where no member votes, half of the members suffice.
  const bool hasVoters = std::ranges::any_of(samples, &Sample::votes);
  std::vector<Duration> delays;
  for (const Sample& sample : samples)
    if (sample.votes || !hasVoters) delays.push_back(sample.diskDelay);
  std::ranges::sort(delays);
  const Duration tolerated =
      delays.empty() ? Duration() : 2 * delays[(delays.size() - (hasVoters ? 0 : 1)) / 2];

  const auto before = std::exchange(lags_, {});
  failing_.clear();
  for (const Sample& sample : samples) {
    if (sample.diskFull || sample.diskDelay > tolerated) failing_.insert(sample.member);
    if (sample.stored >= commit) continue;
    const auto known = before.find(sample.member);
    Lag lag{sample.stored, commit, now};
    if (known != before.end() && sample.stored < known->second.awaited)
      lag = {sample.stored, known->second.awaited, known->second.since};
    if (now - lag.since >= kMaxWriteLag + tolerated) failing_.insert(sample.member);
    lags_.emplace(sample.member, lag);
  }
}

bool WriteWatch::awaits(MemberId member, LogIndex index) const {
  const auto lag = lags_.find(member);
  return lag != lags_.end() && lag->second.stored < index && !fails(member);
}

}  // namespace clusterkit
