#include "services/checks/output_queue.hpp"

#include <iterator>
#include <utility>

namespace clusterkit {
namespace {

constexpr std::size_t kBytesBesideAnOutput = 128;

std::size_t queuedBytesOf(const CheckResult& result) { return kBytesBesideAnOutput + result.output.size(); }

}  // namespace

MonotonicTime OutputQueue::dueAtFor(CheckStatus status, MonotonicTime now) {
  if (!firstPeriodAt_) firstPeriodAt_ = now;
  if (status != CheckStatus::Passing) return *firstPeriodAt_;
  return now + kPassingPeriod - (now - *firstPeriodAt_) % kPassingPeriod;
}

CheckResult OutputQueue::extract(Results::const_iterator entry) {
  bytes_ -= queuedBytesOf(entry->second);
  return std::move(results_.extract(entry).mapped());
}

void OutputQueue::set(const std::string& check, CheckResult result, MonotonicTime now) {
  auto& [name, turn] = *turns_.try_emplace(check).first;
  turn.check = name;
  const auto earlier = results_.find(turn);
  const bool keepsTurn = earlier != results_.end() && extract(earlier).status == result.status;
  if (!keepsTurn) turn.dueAt = dueAtFor(result.status, now);
  bytes_ += queuedBytesOf(result);
  results_.emplace(turn, std::move(result));
  while (bytes_ > kMaxBytes) extract(std::prev(results_.end()));
}

bool OutputQueue::contains(const std::string& check) const {
  const auto turn = turns_.find(check);
  return turn != turns_.end() && results_.contains(turn->second);
}

void OutputQueue::remove(const std::string& check) {
  const auto turn = turns_.find(check);
  if (turn == turns_.end()) return;
  if (const auto entry = results_.find(turn->second); entry != results_.end()) extract(entry);
  turns_.erase(turn);
}

std::optional<MonotonicTime> OutputQueue::dueAt() const {
  return results_.empty() ? std::nullopt : std::optional(results_.begin()->first.dueAt);
}

std::vector<CheckChange> OutputQueue::nextBatch(MonotonicTime now, const IsNeeded& isNeeded) {
  std::vector<CheckChange> batch;
  std::size_t batchBytes = 0;
  while (!results_.empty() && *dueAt() <= now && batch.size() < kMaxBatchChecks &&
         batchBytes + results_.begin()->second.output.size() <= kMaxBatchBytes) {
    CheckChange next{std::string(results_.begin()->first.check), extract(results_.begin())};
    if (!isNeeded(next.check, next.result)) continue;
    batchBytes += next.result.output.size();
    batch.push_back(std::move(next));
  }
  ++lastBatch_;
  for (const CheckChange& change : batch) {
    turns_.at(change.check).lastBatch = lastBatch_;
    set(change.check, change.result, now);
  }
  return batch;
}

}  // namespace clusterkit
