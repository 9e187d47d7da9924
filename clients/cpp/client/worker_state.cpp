#include "clients/cpp/client/worker_state.hpp"

#include <algorithm>

namespace clusterkit {

// Rules Stop and Unseen.
bool WorkerState::isReleased(const Grant& grant) const {
  return (grant.release || leaving_) && !work_.contains(grant.partition);
}

bool WorkerState::usesOtherCount() const {
  return std::ranges::any_of(work_, [this](const auto& one) { return one.second.count != count_; });
}

std::uint32_t WorkerState::countToConfirm() const {
  return followsCount_ && !doubtsCount_ && !leaving_ && !usesOtherCount() ? count_ : 0;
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
  if (hasLease_) request.wait = std::clamp<Duration>(leaseEnd_ - now - lease_ / 2, {}, lease_ / 4);
  return request;
}

bool WorkerState::hasNews() const {
  if (const std::uint32_t count = countToConfirm(); count != 0 && count != toldCount_) return true;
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
  hasLease_ = false;
  grants_.clear();
  version_ = 0;
  count_ = 0;
  lastIgnored_ = lastRequest_;
}

std::vector<WorkerState::Step> WorkerState::advance(MonotonicTime now) {
  if (now >= stopsAt()) lapse();
  std::vector<Step> steps;
  for (auto& [partition, work] : work_) {
    const auto grant = grants_.find(partition);
    const bool goesOn =
        !leaving_ && grant != grants_.end() && grant->second.epoch == work.epoch && !grant->second.release;
    if (goesOn && work.count == 0) work.count = count_;  // The work began at an older node.
    if ((goesOn && work.count == count_) || work.stopping) continue;
    work.stopping = true;
    steps.push_back({Step::Kind::Stop, partition, work.epoch});
  }
  // Work under the former count also covers the keys of the new partitions.
  if (usesOtherCount()) return steps;
  for (const auto& [partition, grant] : grants_)
    if (!leaving_ && !grant.release && work_.try_emplace(partition, Work{grant.epoch, count_}).second)
      steps.push_back({Step::Kind::Start, partition, grant.epoch});
  return steps;
}

}  // namespace clusterkit
