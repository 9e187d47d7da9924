#include "clients/cpp/sharding/primary_writer.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"

namespace clusterkit {

PrimaryWriter::PrimaryWriter(const Dependencies& dependencies)
    : loop_(dependencies.loop),
      ports_(dependencies.ports),
      view_(dependencies.view),
      data_(dependencies.data),
      marks_(dependencies.marks),
      inSync_(dependencies.inSync),
      staleMap_(dependencies.staleMap) {}

void PrimaryWriter::reset() { partitions_.assign(view_.map().partitions.size(), PartitionWrites()); }

void PrimaryWriter::expireAll() {
  while (!writes_.empty()) expire(writes_.rbegin()->first);
}

// The new epoch may have owners that the writes in progress were not sent to, so none of them may complete
// as it is. The ids are collected first, because a write that ends changes the queues.
void PrimaryWriter::onEpoch(PartitionId partition) {
  std::vector<WriteId> begun, queued;
  for (const auto& [key, queue] : partitions_[partition.value].queues) {
    begun.push_back(queue.front());
    queued.insert(queued.end(), queue.begin() + 1, queue.end());
  }
  if (const auto notPrimary = view_.whyNotPrimary(partition)) {
    // No owner has a queued write, so its caller can safely repeat it at the new primary.
    for (const WriteId id : queued) finish(id, *notPrimary);
    for (const WriteId id : begun) handOver(id);
    return;
  }
  for (const WriteId id : begun) beginAttempt(id);  // rule RestartWriteOnNewEpoch
}

void PrimaryWriter::submit(std::string key, WritePlan plan, MonotonicTime deadline,
                           StoreResult::Callback done) {
  if (!view_.serves()) return done({StoreResult::Code::NotPrimary});
  const PartitionId partition = view_.partitionOf(key);
  if (const auto notPrimary = view_.whyNotPrimary(partition)) return done(*notPrimary);
  if (key == markKey(partition))
    return done({.code = StoreResult::Code::Refused, .reason = "the key " + key + " is the library's own"});
  enqueue(partition, std::move(key), std::move(plan), deadline, std::move(done));
}

void PrimaryWriter::enqueue(PartitionId partition, std::string key, WritePlan plan, MonotonicTime deadline,
                            StoreResult::Callback done) {
  const WriteId id = ++lastWrite_;
  std::deque<WriteId>& queue = partitions_[partition.value].queues[key];
  queue.push_back(id);
  loop_.timerAt(deadline, lifetime_.guard([this, id] { expire(id); }));
  writes_.emplace(id, Write{partition, std::move(key), std::move(plan), std::move(done)});
  if (queue.size() == 1) beginAttempt(id);
}

// --- Writing to the owners ---

// Sends the write to all other owners, in sync or catching up.
void PrimaryWriter::beginAttempt(WriteId id) {
  Write& write = writes_.at(id);
  const PartitionOwnership& now = view_.at(write.partition);
  write.epoch = view_.epochOf(write.partition);
  WritePlan::Context context{now.primary, write.epoch, view_.primarySince(write.partition), std::nullopt};
  try {
    marks_.mark(write.partition);  // rule MarkBeforeNewEpoch
    context.present = data_.read(write.partition, write.key);
  } catch (const std::exception&) {
    return finish(id, StoreResult::fromCurrentException());
  }
  if (auto result = write.plan.beginAttempt(context, partitions_[write.partition.value].lastNumber))
    return finish(id, *std::move(result));
  write.missing = {now.whole.begin(), now.whole.end()};
  for (const FillingOwner& copier : now.filling)
    write.missing.insert(copier.member);  // rule WriteToFillingOwners
  write.missing.erase(view_.self());
  if (write.missing.empty()) return storeLocally(id);
  for (const MemberId owner : std::set<MemberId>(write.missing)) sendTo(id, owner);
}

void PrimaryWriter::sendTo(WriteId id, MemberId owner) {
  const Write& write = writes_.at(id);
  inSync_.needs(owner);
  ports_.send(owner, requestFor(write, StoreRequest::Kind::Keep, write.plan.value()),
              lifetime_.guard([this, id, epoch = write.epoch, owner](const std::optional<StoreReply>& reply) {
                onOwnerReply(id, epoch, owner, reply);
              }));
}

// An owner that does not respond delays the write until the cluster removes it, which changes the epoch.
void PrimaryWriter::onOwnerReply(WriteId id, Epoch epoch, MemberId owner,
                                 const std::optional<StoreReply>& reply) {
  const bool responds = reply && reply->code != StoreReply::Code::NotReady;
  if (responds) inSync_.answered(owner);
  if (!isInEpoch(id, epoch)) return;
  Write& write = writes_.at(id);
  if (responds) write.waited.erase(owner);
  if (reply && reply->code == StoreReply::Code::OldEpoch) staleMap_.sawNewerEpoch();
  if (!reply || reply->code != StoreReply::Code::Done) {
    loop_.timerAfter(kStoreRetry, lifetime_.guard([this, id, epoch, owner] {
      if (isInEpoch(id, epoch)) sendTo(id, owner);
    }));
    return;
  }
  write.missing.erase(owner);
  if (write.missing.empty()) storeLocally(id);  // rule WaitForAllOwners
}

InSyncWatch::Ticks PrimaryWriter::countWaits() {
  InSyncWatch::Ticks longest;
  for (auto& entry : writes_) {
    Write& write = entry.second;
    std::erase_if(write.waited, [&write](const auto& owner) { return !write.missing.contains(owner.first); });
    for (const MemberId owner : write.missing)
      longest[owner] = std::max(longest[owner], ++write.waited[owner]);
  }
  return longest;
}

// Reads are served from the primary's own data, so it must hold nothing that would be lost with the primary.
void PrimaryWriter::storeLocally(WriteId id) {
  const Write& write = writes_.at(id);
  try {
    data_.keep(write.partition, write.key, write.plan.value());  // rule PrimaryWritesLast
  } catch (const std::exception&) {
    return finish(id, StoreResult::fromCurrentException());
  }
  finish(id, write.plan.resultOf(write.plan.value(), view_.at(write.partition).primary));
}

// --- Handing over to another primary ---

// Continues a write that some owners may already have, now that this store is no longer the primary.
void PrimaryWriter::handOver(WriteId id) {
  Write& write = writes_.at(id);
  const PartitionOwnership& now = view_.at(write.partition);
  write.epoch = now.epoch;
  write.missing.clear();
  // If the new primary finished an update, that could overwrite a value which the update has not seen.
  if (write.plan.isUpdate()) return askToSettle(id);  // rule UpdateIsNotHandedOver
  // Such a write has not changed the key's value, so its caller can begin again at the new primary.
  if (write.plan.onlyRepeatsValue()) return finish(id, {StoreResult::Code::NotPrimary, now.primary});
  askToFinish(id);
}

// The new primary ensures that all owners have the set, and ignores a repeated request.
void PrimaryWriter::askToFinish(WriteId id) {
  Write& write = writes_.at(id);
  VersionedValue begun = write.plan.handOver();
  const MemberId primary = view_.at(write.partition).primary;
  if (!primary) return;  // A later epoch will have a primary.
  ports_.send(primary, requestFor(write, StoreRequest::Kind::Finish, std::move(begun)),
              lifetime_.guard([this, id, epoch = write.epoch](const std::optional<StoreReply>& reply) {
                if (!isInEpoch(id, epoch)) return;
                // The result has the first version, because the new primary may never have seen a later one.
                const VersionedValue value = writes_.at(id).plan.handOver();
                if (reply && reply->code == StoreReply::Code::Done) return finish(id, {.value = value});
                if (reply && reply->code == StoreReply::Code::Replaced)
                  return finish(id, {.code = StoreResult::Code::Unknown, .value = value});
                retryHandover(id, epoch);
              }));
}

// The version that the new primary settles on shows what became of the update.
void PrimaryWriter::askToSettle(WriteId id) {
  const Write& write = writes_.at(id);
  const MemberId primary = view_.at(write.partition).primary;
  if (!primary) return;  // A later epoch will have a primary.
  ports_.send(primary, requestFor(write, StoreRequest::Kind::Settle, {}),
              lifetime_.guard([this, id, epoch = write.epoch](const std::optional<StoreReply>& reply) {
                if (!isInEpoch(id, epoch)) return;
                const bool isSettled = reply && reply->code == StoreReply::Code::Done && reply->value;
                if (!isSettled) return retryHandover(id, epoch);
                const Write& update = writes_.at(id);
                finish(id, update.plan.resultOf(*reply->value, view_.at(update.partition).primary));
              }));
}

void PrimaryWriter::retryHandover(WriteId id, Epoch epoch) {
  loop_.timerAfter(kStoreRetry, lifetime_.guard([this, id, epoch] {
    if (isInEpoch(id, epoch)) handOver(id);
  }));
}

// Returns false if the write has ended or continues in a later epoch, so that a reply or timer is outdated.
bool PrimaryWriter::isInEpoch(WriteId id, Epoch epoch) const {
  const auto found = writes_.find(id);
  return found != writes_.end() && found->second.epoch == epoch;
}

StoreRequest PrimaryWriter::requestFor(const Write& write, StoreRequest::Kind kind,
                                       VersionedValue value) const {
  return {kind, write.partition, write.epoch, write.key, std::move(value), view_.map().cluster};
}

// --- Ending a write ---

// `done` runs last, because it may submit another write of the key.
void PrimaryWriter::finish(WriteId id, StoreResult result) {
  Write write = std::move(writes_.at(id));
  writes_.erase(id);
  auto& queues = partitions_[write.partition.value].queues;
  const auto queue = queues.find(write.key);
  const bool wasFirst = queue->second.front() == id;
  std::erase(queue->second, id);
  if (queue->second.empty())
    queues.erase(queue);
  else if (wasFirst && !view_.whyNotPrimary(write.partition))
    beginAttempt(queue->second.front());
  write.done(std::move(result));
}

void PrimaryWriter::expire(WriteId id) {
  const auto found = writes_.find(id);
  if (found == writes_.end()) return;
  const Write& write = found->second;
  const bool hasBegun = write.epoch != Epoch();
  // The result names no primary, because the caller would retry there at once, and this store is overloaded.
  StoreResult result{hasBegun ? StoreResult::Code::Unknown : StoreResult::Code::NotPrimary};
  const Write& first = writes_.at(partitions_[write.partition.value].queues.at(write.key).front());
  std::vector<NodeId> silent;
  for (const MemberId owner : first.missing) silent.push_back(view_.map().idOf(owner));
  if (!silent.empty()) result.reason = "the store of " + joined(silent) + " did not take the write in time";
  finish(id, std::move(result));
}

}  // namespace clusterkit
