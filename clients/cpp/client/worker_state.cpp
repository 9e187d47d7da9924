#include "clients/cpp/client/worker_state.hpp"

#include <algorithm>

namespace clusterkit {
namespace {

constexpr Duration kLocalRetryPause = std::chrono::seconds(1);
constexpr Duration kMaxStopTime = std::chrono::minutes(1);  // This is a group's default release_timeout.
constexpr std::size_t kMaxFailuresPerRequest = 256;

}  // namespace

// Rules Stop and Unseen.
bool WorkerState::isReleased(const Grant& grant) const {
  const auto work = work_.find(grant.partition);
  const bool ended = work == work_.end() || (work->second.forfeited && failures_.contains(grant.partition));
  return (grant.release || leaving_) && ended;
}

bool WorkerState::reports(const Failure& failure) const {
  const auto grant = grants_.find(failure.partition);
  return upgraded_ && grant != grants_.end() && grant->second.epoch == failure.epoch &&
         !grant->second.release;
}

void WorkerState::fail(const std::string& partition, std::uint64_t epoch, const std::string& reason,
                       MonotonicTime now) {
  failures_.try_emplace(partition, Failure{partition, epoch, reason, now});
}

// Forgets the failures that are settled, and fails the grants that cannot start because earlier work hangs.
void WorkerState::reviewFailures(MonotonicTime now) {
  std::erase_if(failures_, [&](const auto& one) {
    const auto grant = grants_.find(one.first);
    return grant == grants_.end() || grant->second.epoch != one.second.epoch ||
           (!upgraded_ && now >= one.second.at + kLocalRetryPause);
  });
  if (!upgraded_) return;
  for (auto& [partition, work] : work_) {
    const auto own = grants_.find(partition);
    work.forfeited |= own == grants_.end();
    if (!work.stopping || now < work.stoppingSince + (work.forfeited ? lease_ : kMaxStopTime)) continue;
    const std::string reason = "the earlier work on " + partition + " has not stopped";
    if (own != grants_.end()) fail(partition, own->second.epoch, reason, now);
    if (work.count == count_) continue;
    for (const auto& [name, grant] : grants_) fail(name, grant.epoch, reason, now);
  }
}

bool WorkerState::usesOtherCount() const {
  return std::ranges::any_of(work_, [this](const auto& one) { return one.second.count != count_; });
}

std::uint32_t WorkerState::countToConfirm() const {
  return upgraded_ && followsCount_ && !doubtsCount_ && !leaving_ && !usesOtherCount() ? count_ : 0;
}

// Two waits can pass between one request and the response to the next. Half the lease is then left for asking
// another node.
WorkerState::Request WorkerState::request(MonotonicTime now) {
  Request request{++lastRequest_, now, version_, {}, leaving_};
  toldCount_ = countToConfirm();
  request.partitionCount = count_;
  request.confirms = toldCount_ != 0;
  told_.clear();
  toldLeaving_ = leaving_;
  for (const auto& [partition, grant] : grants_) {
    if (!isReleased(grant)) continue;
    request.released.push_back(grant);
    told_.emplace(partition, grant.epoch);
  }
  for (auto& [partition, failure] : failures_) {
    failure.told = reports(failure);
    if (failure.told && request.failed.size() < kMaxFailuresPerRequest) request.failed.push_back(failure);
  }
  if (hasLease_) request.wait = std::clamp<Duration>(leaseEnd_ - now - lease_ / 2, {}, lease_ / 4);
  return request;
}

bool WorkerState::hasNews() const {
  if (const std::uint32_t count = countToConfirm(); count != 0 && count != toldCount_) return true;
  if (std::ranges::any_of(failures_,
                          [this](const auto& one) { return !one.second.told && reports(one.second); }))
    return true;
  return leaving_ != toldLeaving_ || std::ranges::any_of(grants_, [this](const auto& one) {
           const auto told = told_.find(one.first);
           return isReleased(one.second) && (told == told_.end() || told->second != one.second.epoch);
         });
}

bool WorkerState::heard(const Request& request, const Response& response, MonotonicTime now) {
  const MonotonicTime end = request.sent + response.lease;  // rule Sent
  if (request.number <= lastIgnored_ || (!hasLease_ && now >= end - stopTime_)) return false;
  if (response.version < version_) return false;  // rule Order
  version_ = response.version;
  lease_ = response.lease;
  if (response.partitionCount != 0) count_ = response.partitionCount;
  doubtsCount_ = false;
  upgraded_ = response.featureLevel >= 3;
  // A split also changes an epoch, so a new one shows the end of a grant only after the lease has ended.
  for (const Grant& grant : response.grants)
    if (const auto work = work_.find(grant.partition); work != work_.end() && now >= leaseEnd_)
      work->second.forfeited |= work->second.epoch != grant.epoch;
  leaseEnd_ = std::max(leaseEnd_, end);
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
  hasLease_ = upgraded_ = false;
  grants_.clear();
  version_ = 0;
  count_ = 0;
  lastIgnored_ = lastRequest_;
}

std::vector<WorkerState::Step> WorkerState::advance(MonotonicTime now) {
  if (now >= stopsAt()) lapse();
  reviewFailures(now);
  std::vector<Step> steps;
  for (auto& [partition, work] : work_) {
    const auto grant = grants_.find(partition);
    const bool goesOn = !leaving_ && grant != grants_.end() && grant->second.epoch == work.epoch &&
                        !grant->second.release && !failures_.contains(partition);
    if (goesOn && work.count == 0) work.count = count_;  // The work began at an older node.
    if ((goesOn && work.count == count_) || work.stopping) continue;
    work.stopping = true;
    work.stoppingSince = now;
    steps.push_back({Step::Kind::Stop, partition, work.epoch});
  }
  // Work under the former count also covers the keys of the new partitions.
  if (usesOtherCount()) return steps;
  for (const auto& [partition, grant] : grants_)
    if (!leaving_ && !grant.release && !failures_.contains(partition) &&
        work_.try_emplace(partition, Work{grant.epoch, count_}).second)
      steps.push_back({Step::Kind::Start, partition, grant.epoch});
  return steps;
}

}  // namespace clusterkit
