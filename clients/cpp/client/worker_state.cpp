#include "clients/cpp/client/worker_state.hpp"

#include <algorithm>

namespace clusterkit {
namespace {

constexpr Duration kMaxStopTime = std::chrono::minutes(1);  // This is a group's default release_timeout.
constexpr std::size_t kMaxFailuresPerRequest = 256;

}  // namespace

// A release lets the cluster grant the partition to another worker at once, so it is reported only when no
// work runs under the grant (rule Stop). That includes a grant whose work never started (rule Unseen).
bool WorkerState::isReleased(const Grant& grant) const {
  if (!grant.release && !leaving_) return false;
  const auto work = work_.find(grant.partition);
  if (work == work_.end()) return true;
  // Forfeited work belongs to an earlier grant. If it hangs and has made this grant fail, nothing has run
  // under this grant, and the partition need not stay idle. Until that failure, the work gets time to stop.
  return work->second.forfeited && failures_.contains(grant.partition);
}

bool WorkerState::reports(const Failure& failure) const {
  const auto grant = grants_.find(failure.partition);
  return grant != grants_.end() && grant->second.epoch == failure.epoch && !grant->second.release;
}

void WorkerState::fail(const std::string& partition, std::uint64_t epoch, const std::string& reason) {
  failures_.try_emplace(partition, Failure{partition, epoch, reason});
}

// A failure ends with its grant.
void WorkerState::forgetSettledFailures() {
  std::erase_if(failures_, [this](const auto& one) {
    const auto grant = grants_.find(one.first);
    return grant == grants_.end() || grant->second.epoch != one.second.epoch;
  });
}

// Gives back the grants that cannot start because earlier work does not stop, so that their partitions do not
// stay idle ("When work fails" in docs/develop/workers.md).
void WorkerState::failBlockedGrants(MonotonicTime now) {
  if (!hasLease_) return;
  for (auto& [partition, work] : work_) {
    const auto samePartition = grants_.find(partition);
    work.forfeited |= samePartition == grants_.end();
    // Work whose partition this worker has held throughout, as in a split, gets as long as for a release.
    // Forfeited work gets only one lease, because isReleased() lets its partition move while it hangs.
    const Duration timeToStop = work.forfeited ? lease_ : kMaxStopTime;
    const bool hangs = work.stopping && now >= work.stoppingSince + timeToStop;
    if (!hangs) continue;
    const std::string reason = "the earlier work on " + partition + " has not stopped";
    if (samePartition != grants_.end()) fail(partition, samePartition->second.epoch, reason);
    // advance() starts nothing while work under another partition count remains.
    const bool blocksAllGrants = work.count != count_;
    if (blocksAllGrants)
      for (const auto& [name, grant] : grants_) fail(name, grant.epoch, reason);
  }
}

bool WorkerState::usesOtherCount() const {
  return std::ranges::any_of(work_, [this](const auto& one) { return one.second.count != count_; });
}

std::uint32_t WorkerState::countToConfirm() const {
  return followsCount_ && !countRefused_ && !leaving_ && !usesOtherCount() ? count_ : 0;
}

// Two waits can pass between one request and the response to the next. Half the lease is then left for asking
// another node.
WorkerState::Request WorkerState::request(MonotonicTime now) {
  Request request{++lastRequest_, now, version_, {}, leaving_};
  reportedCount_ = countToConfirm();
  request.partitionCount = count_;
  request.confirms = reportedCount_ != 0;
  reportedReleases_.clear();
  reportedLeaving_ = leaving_;
  for (const auto& [partition, grant] : grants_) {
    if (!isReleased(grant)) continue;
    request.released.push_back(grant);
    reportedReleases_.emplace(partition, grant.epoch);
  }
  for (auto& [partition, failure] : failures_) {
    failure.reported = reports(failure);
    if (failure.reported && request.failed.size() < kMaxFailuresPerRequest) request.failed.push_back(failure);
  }
  if (hasLease_) request.wait = std::clamp<Duration>(leaseEnd_ - now - lease_ / 2, {}, lease_ / 4);
  return request;
}

bool WorkerState::hasNews() const {
  if (const std::uint32_t count = countToConfirm(); count != 0 && count != reportedCount_) return true;
  if (std::ranges::any_of(failures_,
                          [this](const auto& one) { return !one.second.reported && reports(one.second); }))
    return true;
  return leaving_ != reportedLeaving_ || std::ranges::any_of(grants_, [this](const auto& one) {
           const auto reported = reportedReleases_.find(one.first);
           return isReleased(one.second) &&
                  (reported == reportedReleases_.end() || reported->second != one.second.epoch);
         });
}

bool WorkerState::heard(const Request& request, const Response& response, MonotonicTime now) {
  const MonotonicTime end = request.sent + response.lease;  // rule Sent
  const bool sentBeforeLapse = request.number <= lastIgnored_;
  // Work that started under such a lease would have to stop at once.
  const bool newLeaseIsUsedUp = !hasLease_ && now >= end - stopTime_;
  if (sentBeforeLapse || newLeaseIsUsedUp) return false;
  if (response.version < version_) return false;  // rule Order
  version_ = response.version;
  lease_ = response.lease;
  count_ = response.partitionCount;
  countRefused_ = false;
  // A split also changes an epoch, so a new one shows the end of a grant only after the lease has ended.
  for (const Grant& grant : response.grants)
    if (const auto work = work_.find(grant.partition); work != work_.end() && now >= leaseEnd_)
      work->second.forfeited |= work->second.epoch != grant.epoch;
  leaseEnd_ = std::max(leaseEnd_, end);  // The responses to overlapping requests can arrive in any order.
  hasLease_ = true;
  grants_.clear();
  for (const Grant& grant : response.grants) grants_.emplace(grant.partition, grant);
  return true;
}

void WorkerState::ended(const Request& request) {
  if (request.number > lastIgnored_) lapse();
}

// The version is forgotten, because a cluster that was bootstrapped again has lower ones. Responses to
// earlier requests must not pass the version check for that reason, so they are ignored.
void WorkerState::lapse() {
  hasLease_ = false;
  grants_.clear();
  version_ = 0;
  count_ = 0;
  lastIgnored_ = lastRequest_;
}

bool WorkerState::mayWorkOn(const Grant& grant) const {
  return !leaving_ && !grant.release && !failures_.contains(grant.partition);
}

// Work stops when its grant has to be released, has disappeared or has another epoch, and when the partition
// count changes ("The worker protocol" in docs/develop/workers.md). A lapse drops all grants, and so stops
// all work before the cluster can give the partitions to others.
std::vector<WorkerState::Step> WorkerState::advance(MonotonicTime now) {
  if (now >= stopsAt()) lapse();
  forgetSettledFailures();
  failBlockedGrants(now);
  std::vector<Step> steps;
  for (auto& [partition, work] : work_) {
    const auto grant = grants_.find(partition);
    const bool hasSameGrant = grant != grants_.end() && grant->second.epoch == work.epoch;
    const bool continues = hasSameGrant && mayWorkOn(grant->second) && work.count == count_;
    if (continues || work.stopping) continue;
    work.stopping = true;
    work.stoppingSince = now;
    steps.push_back({Step::Kind::Stop, partition, work.epoch});
  }
  // Work under the former count also covers the keys of the new partitions, so nothing starts beside it.
  if (usesOtherCount()) return steps;
  for (const auto& [partition, grant] : grants_) {
    // Earlier work on the partition stays in work_ until stopped() is called. The new work waits for that.
    if (!mayWorkOn(grant) || work_.contains(partition)) continue;
    work_.emplace(partition, Work{grant.epoch, count_});
    steps.push_back({Step::Kind::Start, partition, grant.epoch});
  }
  return steps;
}

}  // namespace clusterkit
