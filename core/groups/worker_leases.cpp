#include "groups/worker_leases.hpp"

namespace clusterkit {
namespace {

constexpr Duration kLateRequests = std::chrono::seconds(10);

std::string runKey(const auto& of) { return workerKey(of.group, of.worker) + '\0' + of.run; }

}  // namespace

WorkerLeases::WorkerLeases(const GroupState& state, MonotonicTime now) {
  for (const auto& worker : state.workers) countFrom(state, worker.value, now);  // rule Inherit
}

void WorkerLeases::countFrom(const GroupState& state, const WorkerRecord& worker, MonotonicTime now) {
  const bool absent = worker.status == WorkerStatus::Absent;
  leases_.set(keyOf(worker), now + (absent ? state.groups.find(worker.group)->settings.grace : worker.ttl));
}

// `state` may already include later changes than this one.
void WorkerLeases::onChange(const GroupState& state, const GroupChange& change, MonotonicTime now) {
  if (change.kind != GroupChange::Kind::WorkerJoined && change.kind != GroupChange::Kind::WorkerLeft) return;
  while (left_.takeDue(now)) {
  }
  if (change.reason == toString(WorkerEnd::Left)) left_.set(runKey(change), now + kLateRequests);
  const std::string key = workerKey(change.group, change.worker);
  leases_.erase(key);
  if (const WorkerRecord* worker = state.workers.find(key)) countFrom(state, *worker, now);
}

bool WorkerLeases::renew(const WorkerRecord& worker, MonotonicTime now) {
  return leases_.renew(keyOf(worker), now + worker.ttl);  // rule Ending
}

bool WorkerLeases::hasJustLeft(const ReportWorker& report, MonotonicTime now) const {
  return left_.find(runKey(report)).value_or(now) > now;
}

std::vector<EndWorker> WorkerLeases::takeExpired(const GroupState& state, MonotonicTime now,
                                                 std::size_t most) {
  std::vector<EndWorker> expired;
  while (expired.size() < most) {
    const auto key = leases_.takeExpired(now);
    if (!key) break;
    if (const WorkerRecord* worker = state.workers.find(*key))
      expired.push_back({worker->group, worker->id, {}, worker->incarnation});
    else
      leases_.erase(*key);
  }
  return expired;
}

void WorkerLeases::stillThere(const EndWorker& end, MonotonicTime again) {
  leases_.retryEnd(workerKey(end.group, end.worker), again);
}

}  // namespace clusterkit
