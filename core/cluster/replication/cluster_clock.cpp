#include "cluster/replication/cluster_clock.hpp"

#include <algorithm>

namespace clusterkit {
namespace {

Duration distance(WallTime wall, MonotonicTime steady) {
  return wall.time_since_epoch() - steady.time_since_epoch();
}

}  // namespace

void ClusterClock::setOthers(std::span<const MemberId> others) {
  std::map<MemberId, Clock> next;
  for (const MemberId member : others) {
    const auto known = others_.find(member);
    next.emplace(member, known == others_.end() ? Clock() : known->second);
  }
  others_ = std::move(next);
  arrange();
}

void ClusterClock::asked(MemberId member, std::uint64_t question, MonotonicTime now) {
  const auto found = others_.find(member);
  if (found == others_.end()) return;
  found->second.question = question;
  found->second.askedAt = now;
}

// The member read its clock at some time since the probe was sent. The midpoint is the best estimate.
void ClusterClock::answered(MemberId member, std::uint64_t question, WallTime theirs, Now now) {
  const auto found = others_.find(member);
  if (question == 0 || found == others_.end() || found->second.question != question) return;
  Clock& clock = found->second;
  clock.question = 0;
  if (theirs == WallTime()) return;
  lastWord_ = clock.answeredAt = now.steady;
  if (!firstResponse_) firstResponse_ = now.steady;
  clock.distance = distance(theirs, clock.askedAt + (now.steady - clock.askedAt) / 2);
  if (!isKnown() && mostAgree(now)) return trustOwn(now);
  arrange();
}

// If most clocks agree with this node's, no outstanding response can move the median away from it.
bool ClusterClock::mostAgree(Now now) const {
  const Duration own = distance(now.wall, now.steady);
  const auto agreeing = std::count_if(others_.begin(), others_.end(), [own](const auto& other) {
    return other.second.distance && std::chrono::abs(*other.second.distance - own) <= kTolerated;
  });
  return 2 * static_cast<std::size_t>(agreeing + 1) > others_.size() + 1;
}

void ClusterClock::heard(WallTime time, Now now) {
  lastWord_ = now.steady;
  firstResponse_.reset();
  clusterOffset_ = distance(time, now.steady);
  for (auto& [member, clock] : others_) clock.distance.reset();
  arrange();
}

void ClusterClock::trustOwn(Now now) {
  clusterOffset_ = distance(now.wall, now.steady);
  arrange();
}

// A member that does not respond is assumed to have the cluster's previous time. If the number of clocks is
// even, one more clock with that time is added, so of two clocks that differ, the one that continues as
// before wins. A member that has been silent for kRemembered while others responded is ignored. Otherwise
// absent members could keep a wrong time forever.
void ClusterClock::arrange() {
  std::vector<Duration> clocks;
  clocks.reserve(others_.size() + 1);
  for (const auto& [member, clock] : others_) {
    if (firstResponse_ && lastWord_ - std::max(clock.answeredAt, *firstResponse_) > kRemembered) continue;
    if (clock.distance || clusterOffset_)
      clocks.push_back(clock.distance ? *clock.distance : *clusterOffset_);
  }
  if (clusterOffset_ && clocks.size() % 2 == 1) clocks.push_back(*clusterOffset_);
  std::sort(clocks.begin(), clocks.end());
  const std::size_t below = clocks.size() / 2, above = (clocks.size() + 1) / 2;
  earliest_ = below > 0 ? std::optional(clocks[below - 1]) : std::nullopt;
  latest_ = above < clocks.size() ? std::optional(clocks[above]) : std::nullopt;
}

// With a single other clock, this node's is a median whatever the other one says.
bool ClusterClock::isKnown() const {
  return clusterOffset_ || others_.size() == 1 ||
         std::all_of(others_.begin(), others_.end(),
                     [](const auto& other) { return other.second.distance.has_value(); });
}

Duration ClusterClock::ahead(Now now) const {
  if (now.steady - lastWord_ > kRemembered) return {};
  const Duration own = distance(now.wall, now.steady);
  if (latest_ && own > *latest_) return own - *latest_;
  if (earliest_ && own < *earliest_) return own - *earliest_;
  return {};
}

WallTime ClusterClock::time(Now now) const {
  const Duration ahead = this->ahead(now);
  return std::chrono::abs(ahead) > kTolerated ? now.wall - ahead : now.wall;
}

WallTime ClusterClock::issueTimestamp(Now now) {
  if (!isKnown()) return {};
  const WallTime time = this->time(now);
  clusterOffset_ = distance(time, now.steady);
  return time;
}

std::vector<std::pair<MemberId, Duration>> ClusterClock::wrongClocks(Now now) const {
  const Duration middle = distance(now.wall, now.steady) - ahead(now);
  std::vector<std::pair<MemberId, Duration>> wrong;
  for (const auto& [member, clock] : others_)
    if (clock.distance && std::chrono::abs(*clock.distance - middle) > kTolerated)
      wrong.emplace_back(member, *clock.distance - middle);
  return wrong;
}

}  // namespace clusterkit
