#include "events/programs/call_queue.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "base/text.hpp"
#include "cluster/codec/event_codec.hpp"
#include "cluster/model/services.hpp"
#include "cluster/model/tracked_copies.hpp"

namespace clusterkit {
namespace {

using Kind = ProgramCall::Kind;

// An ID begins with its partition, so that a call from before the node's start still occupies that.
std::optional<PartitionId> partitionOfCall(const std::string& id) {
  return parsePartitionId(id.substr(0, id.find('.')));
}

// A source without a data hook is the only kind that is left, and the cluster cannot see whether it has data.
std::string mergeError(const NodeRecord& source, const std::string& error) {
  const std::string remedy =
      lacksDataHook(source) ? " (if it has no data, run clusterkit promote --all --lose-writes)" : "";
  return "cannot merge from " + source.spec.id + remedy + ": " + error;
}

}  // namespace

void CallQueue::follow(const ClusterState& state, MonotonicTime now) {
  // rule DropOnlyWhatWasReleased: what held before a restore, or without tracking, says nothing about now.
  if (cluster_ != state.facts->id || trackedSince_ != state.trackedSince) {
    cluster_ = state.facts->id;
    trackedSince_ = state.trackedSince;
    while (!jobs_.empty()) remove(jobs_.begin()->first);
    records_ = PersistentMap<CopiesRecord>();
    nextEvent_ = state.facts->earlier.empty() ? EventSeq() : state.facts->earlier.back().end;
  }
  if (!state.tracksCopies) return;
  if (state.copies.hash() != records_.hash())
    state.copies.forEachChangeSince(std::exchange(records_, state.copies),
                                    [&](const auto* was, const auto* is) {
                                      followOrder(state, (is != nullptr ? is : was)->value.partition, now);
                                    });
  followReleases(state, now);
}

void CallQueue::followOrder(const ClusterState& state, PartitionId partition, MonotonicTime now) {
  const CopiesRecord* record = state.copies.find(BigEndianKey(partition));
  const LogIndex order = record != nullptr ? orderTo(*record, self_) : LogIndex();
  if (const auto known = jobs_.find(partition); known != jobs_.end()) {
    const Job& job = known->second;
    if (job.kind == Kind::Merge ? job.index == order : !hasReturned(state, partition)) return;
    remove(partition);
  }
  if (!order) return;
  add(partition, {Kind::Merge, order, TrackedCopies(state, partition, {}).sourcesFor(self_)}, now);
  if (jobs_.at(partition).sources.empty()) finish(partition, "no owner is available as a source", now);
}

void CallQueue::followReleases(const ClusterState& state, MonotonicTime now) {
  for (nextEvent_ = std::max(nextEvent_, state.oldestEvent()); nextEvent_ < state.nextEvent;
       ++nextEvent_.value) {
    if (eventTypes()[state.events.typeOf(nextEvent_)] != "partition_released") continue;
    const ClusterEvent event = decodeEvent(state.events.recordOf(nextEvent_));
    const auto& release = std::get<PartitionReleased>(event.body);
    if (event.index <= state.trackedSince || release.node != state.nodeIdOf(self_) ||
        needsData(state, self_, release.partition))
      continue;
    remove(release.partition);
    add(release.partition, {Kind::Drop, event.index}, now);
    postpone(release.partition, now + kLateWriteDelay);
  }
}

// rule ReturnCancelsDrop: a partition that has lost all its owners returns without any record of its copies.
bool CallQueue::hasReturned(const ClusterState& state, PartitionId partition) const {
  return jobs_.at(partition).kind == Kind::Drop && needsData(state, self_, partition);
}

void CallQueue::add(PartitionId partition, Job job, MonotonicTime now) {
  jobs_.emplace(partition, std::move(job));
  enqueue(partition, now);
}

void CallQueue::enqueue(PartitionId partition, MonotonicTime now) {
  if (ready_.empty()) workedAt_ = now;
  jobs_.at(partition).ticket = ++lastTicket_;
  ready_.emplace(lastTicket_, partition);
}

void CallQueue::remove(PartitionId partition) {
  const auto job = jobs_.find(partition);
  if (job == jobs_.end()) return;
  ready_.erase(job->second.ticket);
  jobs_.erase(job);
  results_.erase(partition);
  failedDrops_.errors.erase(partition);
}

void CallQueue::postpone(PartitionId partition, MonotonicTime until) {
  const std::uint64_t ticket = jobs_.at(partition).ticket;
  ready_.erase(ticket);
  postponed_.emplace(until, std::pair(partition, ticket));
}

// The ID changes with everything that makes a running call useless.
ProgramCall CallQueue::callOf(const ClusterState& state, PartitionId partition) const {
  const Job& job = jobs_.at(partition);
  ProgramCall call{.kind = job.kind, .partition = toString(partition)};
  const NodeRecord* source = job.sources.empty() ? nullptr : state.findNode(job.sources.front());
  if (source != nullptr) call.source = serviceAddressOf(*source, service_);
  const std::string subject =
      hex64(cluster_.value) + hex64(job.index.value) + std::to_string(job.sources.size()) + " " + call.source;
  call.id = call.partition + "." + hex64(sipHash(state.facts->seed, subject));
  return call;
}

std::optional<PartitionId> CallQueue::wantedPartition(const ClusterState& state,
                                                      const std::string& id) const {
  const auto partition = partitionOfCall(id);
  const auto job = partition ? jobs_.find(*partition) : jobs_.end();
  if (job == jobs_.end() || !ready_.contains(job->second.ticket) || hasReturned(state, job->first))
    return std::nullopt;
  return callOf(state, job->first).id == id ? partition : std::nullopt;
}

void CallQueue::finish(PartitionId partition, const std::optional<std::string>& error, MonotonicTime now) {
  workedAt_ = now;
  Job& job = jobs_.at(partition);
  if (job.kind == Kind::Drop) {
    if (!error) return remove(partition);
    failedDrops_.errors[partition] = "cannot drop it: " + *error;
    return postpone(partition, now + std::exchange(job.backoff, std::min(2 * job.backoff, kMaxCopyBackoff)));
  }
  if (!error) job.sources.erase(job.sources.begin());
  if (!error && !job.sources.empty()) return;
  ready_.erase(job.ticket);
  results_[partition] = {job.index, error};
}

// A job that cannot begin may leave `ready_`.
bool CallQueue::mayBegin(const ClusterState& state, PartitionId partition, LogIndex mapIndex,
                         MonotonicTime now) {
  const Job& job = jobs_.at(partition);
  if (job.kind == Kind::Merge) {
    if (!callOf(state, partition).source.empty()) return true;
    finish(partition, missingAddress(state.nodeIdOf(job.sources.front()), service_), now);
    return false;
  }
  if (hasReturned(state, partition)) {
    remove(partition);
    return false;
  }
  const PartitionCopies copies = state.copiesOf(partition);
  const auto works = [&state](MemberId owner) { return ownerWorks(state, owner); };
  if (std::ranges::none_of(copies.whole(), works)) {  // rule NoDropInAnOutage
    postpone(partition, now + kMinCopyBackoff);
    return false;
  }
  return mapIndex >= job.index;  // Under an older map, the program may still serve reads of the partition.
}

std::vector<ProgramCall> CallQueue::exchange(const ClusterState& state, const CallsReport& report,
                                             MonotonicTime now) {
  follow(state, now);
  for (const FinishedCall& finished : report.finished) {
    const auto partition = wantedPartition(state, finished.id);
    if (!partition) continue;
    std::optional<std::string> error = finished.error;
    if (const Owners& sources = jobs_.at(*partition).sources; error && !sources.empty())
      error = mergeError(*state.findNode(sources.front()), *error);
    finish(*partition, error, now);
  }
  for (; !postponed_.empty() && postponed_.begin()->first <= now; postponed_.erase(postponed_.begin())) {
    const auto [partition, ticket] = postponed_.begin()->second;
    if (jobs_.contains(partition) && jobs_.at(partition).ticket == ticket) enqueue(partition, now);
  }

  std::vector<ProgramCall> calls;
  std::set<PartitionId> busy;  // rule OneCallPerPartition: a canceled call counts until it has returned.
  for (const std::string& id : report.running) {
    if (const auto partition = partitionOfCall(id)) busy.insert(*partition);
    if (const auto partition = wantedPartition(state, id)) calls.push_back(callOf(state, *partition));
  }
  std::size_t running = report.running.size();
  for (auto next = ready_.begin(); next != ready_.end() && running < kMaxRunningCalls;) {
    const PartitionId partition = (next++)->second;
    if (busy.contains(partition) || !mayBegin(state, partition, report.mapIndex, now)) continue;
    calls.push_back(callOf(state, partition));
    ++running;
  }
  return calls;
}

}  // namespace clusterkit
