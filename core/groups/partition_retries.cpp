#include "groups/partition_retries.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "groups/group_view.hpp"

namespace clusterkit {
namespace {

constexpr std::uint32_t kMinCrashesToIsolate = 3;
constexpr int kSteadyPeriods = 6;  // A partition has recovered after this many health periods.
// If it took longer to fail, it must outlast that time by half, up to this limit.
constexpr Duration kMaxSteadyTime = std::chrono::minutes(30);
// These bound one plan and its command. The next plan continues.
constexpr std::size_t kMaxRecoveries = 128, kMaxCandidates = 100'000;

// Candidates tracks the capacity of each worker while troubled partitions are placed.
class Candidates {
 public:
  Candidates(const GroupView& view, std::size_t maxSuspects)
      : view_(view),
        maxSuspects_(maxSuspects),
        balanced_(sizesOf(view.problem())),
        added_(balanced_.size()),
        troubled_(balanced_.size()),
        suspects_(balanced_.size()) {}

  void count(std::size_t w, bool suspect) {
    ++troubled_[w];
    if (suspect) ++suspects_[w];
  }
  void add(std::size_t w, bool suspect) {
    count(w, suspect);
    ++added_[w];
  }

  // Returns the best worker with capacity, or kNoWorker. An unreliable worker proves nothing about a
  // partition, so it comes last.
  std::size_t choose(const GroupPartition& partition, const std::set<std::string>& tried,
                     bool suspect) const {
    const auto rank = [&](std::size_t w) {
      const ShareProblem::Worker& worker = view_.problem().workers[w];
      return std::tuple(worker.trust == Trust::Unreliable, isBusy(w, suspect), tried.contains(view_.idOf(w)),
                        worker.trust, balanced_[w] + troubled_[w]);
    };
    const std::size_t pin = view_.numberOf(partition.pinnedTo);
    std::size_t best = kNoWorker;
    for (std::size_t w = 0; w < balanced_.size(); ++w) {
      if ((pin != kNoWorker && w != pin) || balanced_[w] + added_[w] >= view_.problem().workers[w].limit)
        continue;
      if (best == kNoWorker || rank(w) < rank(best)) best = w;
    }
    return best != kNoWorker && !isBusy(best, suspect) ? best : kNoWorker;
  }

 private:
  bool isBusy(std::size_t w, bool suspect) const { return suspect && suspects_[w] >= maxSuspects_; }

  const GroupView& view_;
  const std::size_t maxSuspects_;
  std::vector<std::size_t> balanced_, added_, troubled_, suspects_;
};

}  // namespace

// Only the partitions with the most crashes are blamed, so that a retry does not taint its neighbors.
void PartitionRetries::onExpiry(const GroupState& state, const WorkerRecord& worker,
                                const WorkerHealth& health, EndWorker& end) {
  const Group& group = *state.groups.find(worker.group);
  const WorkerHealth::Contact& contact = health.contactOf(worker.id);
  std::vector<std::string> blamed;
  std::uint32_t crashes = 0;
  state.forEachPartitionOf(worker, [&](const GroupPartition& one) {
    if (!one.isGranted() || group.isChild(one.name)) return;
    const auto known = records_.find(one.name);
    // A grant that came after the worker's last long poll has never reached it.
    if (known != records_.end() && known->second.grantedAt > contact.heardAt + worker.ttl / 3) return;
    const std::uint32_t own = known != records_.end() ? known->second.crashes : 0;
    if (own > crashes) blamed.clear();
    crashes = std::max(crashes, own);
    if (own == crashes) blamed.push_back(one.name);
  });
  const Duration lifetime = contact.heardAt - contact.changedAt;
  if (blamed.empty() || (crashes == 0 && !isEarlyDeath(lifetime, worker))) return;
  for (const std::string& name : blamed) {
    Record& record = records_[name];
    record.crashes = crashes + 1;
    record.trial = std::max(record.trial, trialAfter(lifetime, worker));
  }
  if (crashes + 1 < kMinCrashesToIsolate) return;
  maxSuspects_ = (blamed.size() + 1) / 2;
  end.skipsGrace = true;
  if (blamed.size() == 1) end.fatalPartition = blamed.front();
}

void PartitionRetries::noteFailure(Record& record, const PartitionFailure& failure, MonotonicTime now) {
  if (std::exchange(record.failures, failure.count) == failure.count) return;
  record.lasted = failure.crashed ? Duration() : now - record.grantedAt;
  record.retryAt = now + failure.retryAfter;
  record.crashes = failure.crashed ? std::max(record.crashes, kMinCrashesToIsolate) : 0;
  if (failure.crashed || record.tried.contains(failure.worker)) record.tried.clear();
  record.tried.insert(failure.worker);
}

std::vector<ReleasedGrant> PartitionRetries::review(const GroupState& state, const Group& group,
                                                    const WorkerHealth& health, MonotonicTime now) {
  std::map<std::string, Record> before = std::exchange(records_, {}), lately = std::exchange(recovered_, {});
  std::erase_if(lately, [now](const auto& one) { return now - one.second.grantedAt > kMaxSteadyTime; });
  before.merge(lately);
  std::vector<ReleasedGrant> recovered;
  if (group.paused) return recovered;
  std::size_t cleared = 0;
  state.forEachPartition(group.name, [&](const GroupPartition& one) {
    if ((!one.failure && !before.contains(one.name)) || group.isChild(one.name)) return;
    Record record = std::move(before[one.name]);
    if (std::exchange(record.epoch, one.epoch) != one.epoch) record.grantedAt = now;
    if (one.failure) noteFailure(record, *one.failure, now);
    if (!one.failure && (record.failures > 0 || record.crashes == 0)) {
      Record& kept = recovered_[one.name];
      kept.epoch = record.epoch;
      kept.grantedAt = record.grantedAt;
      return;
    }
    if (one.state == GrantState::Held) {
      const Duration survived = health.contactOf(one.worker).heardAt - record.grantedAt;
      if (!one.failure && survived >= record.trial) {
        cleared += record.crashes >= kMinCrashesToIsolate ? 1 : 0;
        return;
      }
      // A failed partition that has passed its trial makes way for the next suspects.
      if (record.trial > Duration() && survived >= record.trial && std::exchange(record.crashes, 0U) > 0)
        ++cleared;
      if (one.failure && recovered.size() < kMaxRecoveries &&
          survived >= std::min(record.lasted * 3 / 2, kMaxSteadyTime) &&
          survived >= kSteadyPeriods * healthPeriodOf(*state.findWorker(group.name, one.worker))) {
        recovered.push_back({one.name, one.epoch});
      }
    }
    records_.emplace(one.name, std::move(record));
  });
  // The batches grow again, in case the workers were at fault and have been fixed.
  maxSuspects_ = std::min(maxSuspects_ + cleared, kMaxPartitionsOfGroup);
  return recovered;
}

bool PartitionRetries::isTroubled(const GroupPartition& partition) const {
  const auto known = records_.find(partition.name);
  return known != records_.end() && (partition.failure || known->second.crashes >= kMinCrashesToIsolate);
}

std::vector<PartitionAssignment> PartitionRetries::place(const GroupView& view, MonotonicTime now) {
  std::vector<PartitionAssignment> assignments;
  if (view.troubled().empty()) return assignments;
  Candidates candidates(view, maxSuspects_);
  std::vector<std::pair<const Record*, const GroupPartition*>> waiting;
  for (const GroupPartition* one : view.troubled()) {
    const Record& record = records_.at(one->name);
    const bool releasing = one->state == GrantState::Releasing;
    const std::size_t w = view.numberOf(releasing ? one->next : one->worker),
                      pin = view.numberOf(one->pinnedTo);
    if (w != kNoWorker && (pin == kNoWorker || pin == w))
      candidates.count(w, record.crashes > 0);
    else if (!releasing && (now >= record.retryAt || (record.failures == 1 && record.crashes == 0)))
      waiting.emplace_back(&record, one);
  }
  std::ranges::stable_sort(waiting, {},
                           [](const auto& one) { return std::pair(one.first->crashes, one.first->retryAt); });
  waiting.resize(std::min(waiting.size(), kMaxCandidates / view.problem().workers.size()));
  for (const auto& [record, partition] : waiting) {
    const std::size_t w = candidates.choose(*partition, record->tried, record->crashes > 0);
    // After a first failure, another worker gets the partition without a pause.
    if (w == kNoWorker || (now < record->retryAt && record->tried.contains(view.idOf(w)))) continue;
    candidates.add(w, record->crashes > 0);
    assignments.push_back({partition->name, view.idOf(w)});
  }
  return assignments;
}

}  // namespace clusterkit
