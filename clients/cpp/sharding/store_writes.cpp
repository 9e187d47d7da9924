// The writes of a primary. Each goes to all owners, writes of one key run in order, and a change of owners
// restarts them or hands them over.
#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "clients/cpp/sharding/store_rules.hpp"

namespace clusterkit {
namespace {

std::uint64_t numberOf(const std::optional<VersionedValue>& value) {
  return value ? value->version.number : 0;
}

// Data without marks has been brought into a new cluster, so `keep` would ignore the write.
StoreResult foreignValue(const VersionedValue& sent, const VersionedValue& present) {
  return {.code = sent.version.epoch == 0 ? StoreResult::Code::Refused : StoreResult::Code::Unknown,
          .reason = "the key has a value of epoch " + std::to_string(present.version.epoch) +
                    ", which this cluster has not reached: if the data is of an earlier cluster, run " +
                    "'clusterkit adopt --above EPOCH' with the highest epoch in all stores"};
}

}  // namespace

void StoreRules::write(std::string key, std::optional<std::string> bytes, MonotonicTime deadline, Done done) {
  submit({{}, std::move(key), std::move(bytes), deadline, std::move(done)});
}

void StoreRules::submit(Write write) {
  if (!started_) return write.done({StoreResult::Code::NotPrimary});
  write.partition = partitionOfKey(write.key, static_cast<std::uint32_t>(map_.partitions.size()));
  if (const auto why = whyNotPrimary(write.partition)) return write.done(*why);
  if (write.key == markKey(write.partition))
    return write.done(
        {.code = StoreResult::Code::Refused, .reason = "the key " + write.key + " is the library's own"});
  enqueue(std::move(write));
}

// Writes of one key run one after the other.
void StoreRules::enqueue(Write write) {
  const WriteId id = ++lastWrite_;
  auto& line = shards_[write.partition.value].lines[write.key];
  line.push_back(id);
  const bool first = line.size() == 1;
  loop_.timerAt(write.deadline, lifetime_.guard([this, id] { expire(id); }));
  writes_.emplace(id, std::move(write));
  if (first) begin(id);
}

// Sends the write to all owners, in sync or catching up. The primary stores it last.
void StoreRules::begin(WriteId id) {
  Write& write = writes_.at(id);
  const Shard& shard = shards_[write.partition.value];
  write.epoch = shard.epoch;
  if (!write.firstEpoch) write.firstEpoch = shard.epoch;
  std::optional<VersionedValue> present;
  try {
    marks_.mark(write.partition);  // rule MarkBeforeNewEpoch
    present = data_.read(write.partition, write.key);
  } catch (const std::exception&) {
    return finish(id, thrownByData());
  }
  if (present && present->version.epoch > shard.epoch.value)
    return finish(id, foreignValue(write.value, *present));
  if (write.update) prepareUpdate(write, present);
  if (auto result = chooseValue(write, present)) return finish(id, *std::move(result));
  const PartitionOwnership& owners = at(write.partition);
  write.missing = {owners.whole.begin(), owners.whole.end()};
  for (const FillingOwner& copier : owners.filling)
    write.missing.insert(copier.member);  // rule WriteToFillingOwners
  write.missing.erase(self_);
  if (write.missing.empty()) return complete(id);
  for (const MemberId owner : std::set<MemberId>(write.missing)) sendTo(id, owner);
}

// Sets the value of the next attempt, or returns the result if nothing has to be sent.
std::optional<StoreResult> StoreRules::chooseValue(Write& write,
                                                   const std::optional<VersionedValue>& present) {
  Shard& shard = shards_[write.partition.value];
  const WriteVersion written = writtenAs(present);
  const bool isPresent = write.earlier && beforeRewrite(written) == *write.earlier;
  // Either the write was overwritten, and must not come back, or it began after the other one was done, and
  // is in no store.
  if (write.earlier && !isPresent && mayHaveReplaced(written, *write.earlier))
    return StoreResult{StoreResult::Code::Unknown, self_, present};
  if (write.settles) {
    if (present && present->version.epoch == shard.epoch.value) return resultOf(write, *present);
    write.value = {{shard.epoch.value, 0, rewriteOf(written)}, present ? present->bytes : std::nullopt};
  } else if (write.again || isPresent) {
    // The previous write of this key has already settled the value.
    if (!present || present->version.epoch >= shard.office.value) return StoreResult{.value = present};
    write.value = {{shard.epoch.value, 0, rewriteOf(written)}, present->bytes};
  } else {
    // Clients that write to all owners themselves have numbers of their own.
    shard.lastNumber = std::max(shard.lastNumber, numberOf(present));  // rule UniqueVersionPerWrite
    write.value = {{shard.epoch.value, ++shard.lastNumber, {}}, write.bytes};
    std::string& writer = write.value.version.writer;
    if (write.update) {
      writer = updateOf(present, shard.office);
      write.update->attempts.insert({shard.epoch.value, shard.lastNumber});
    } else if (write.earlier) {
      writer = rewriteOf(*write.earlier);
    } else if (write.firstEpoch != shard.epoch) {
      writer = retrySince(write.firstEpoch);
    }
  }
  return std::nullopt;
}

bool StoreRules::isAt(WriteId id, Epoch epoch) const {
  const auto found = writes_.find(id);
  return found != writes_.end() && found->second.epoch == epoch;
}

// Some owners may already have this write. The new primary ensures that all have it, and ignores a repeated
// request.
void StoreRules::handOver(WriteId id) {
  Write& write = writes_.at(id);
  const PartitionOwnership& now = at(write.partition);
  if (write.update) return resolveUpdate(id);  // rule UpdateIsNotHandedOver
  if (write.again || write.settles) return finish(id, {StoreResult::Code::NotPrimary, now.primary});
  if (!write.earlier) write.earlier = write.value.version;
  write.epoch = now.epoch;
  write.missing.clear();
  if (!now.primary) return;  // A later epoch will have a primary.
  send(now.primary,
       {StoreRequest::Kind::Finish, write.partition, write.epoch, write.key, {*write.earlier, write.bytes}},
       [this, id, epoch = write.epoch](const std::optional<StoreReply>& reply) {
         if (!isAt(id, epoch)) return;
         // The result has the first version, because the new primary may never have seen that of a later
         // attempt.
         const VersionedValue value{*writes_.at(id).earlier, writes_.at(id).bytes};
         if (reply && reply->code == StoreReply::Code::Done) return finish(id, {.value = value});
         if (reply && reply->code == StoreReply::Code::Replaced)
           return finish(id, {StoreResult::Code::Unknown, {}, value});
         loop_.timerAfter(kStoreRetry, lifetime_.guard([this, id, epoch] {
           if (isAt(id, epoch)) handOver(id);
         }));
       });
}

void StoreRules::sendTo(WriteId id, MemberId owner) {
  const Write& write = writes_.at(id);
  inSync_.needs(owner);
  send(owner, {StoreRequest::Kind::Keep, write.partition, write.epoch, write.key, write.value},
       [this, id, epoch = write.epoch, owner](const std::optional<StoreReply>& reply) {
         onReply(id, epoch, owner, reply);
       });
}

// An owner that does not respond delays the write until the cluster removes it, which changes the epoch.
void StoreRules::onReply(WriteId id, Epoch epoch, MemberId owner, const std::optional<StoreReply>& reply) {
  const bool responds = reply && reply->code != StoreReply::Code::NotReady;
  if (responds) inSync_.answered(owner);
  if (!isAt(id, epoch)) return;
  if (responds) writes_.at(id).waited.erase(owner);
  if (reply && reply->code == StoreReply::Code::OldEpoch && !behindFor_) behindFor_ = 0;
  if (!reply || reply->code != StoreReply::Code::Done) {
    loop_.timerAfter(kStoreRetry, lifetime_.guard([this, id, epoch, owner] {
      if (isAt(id, epoch)) sendTo(id, owner);
    }));
    return;
  }
  Write& write = writes_.at(id);
  write.missing.erase(owner);
  if (write.missing.empty()) complete(id);  // rule WaitForAllOwners
}

InSyncWatch::Ticks StoreRules::countWaits() {
  InSyncWatch::Ticks longest;
  for (auto& entry : writes_) {
    Write& write = entry.second;
    std::erase_if(write.waited, [&write](const auto& owner) { return !write.missing.contains(owner.first); });
    for (const MemberId owner : write.missing)
      longest[owner] = std::max(longest[owner], ++write.waited[owner]);
  }
  return longest;
}

void StoreRules::complete(WriteId id) {
  const Write& write = writes_.at(id);
  try {
    data_.keep(write.partition, write.key, write.value);  // rule PrimaryWritesLast
  } catch (const std::exception&) {
    return finish(id, thrownByData());
  }
  finish(id, resultOf(write, write.value));
}

void StoreRules::finish(WriteId id, StoreResult result) {
  const auto found = writes_.find(id);
  Write write = std::move(found->second);
  writes_.erase(found);
  auto& lines = shards_[write.partition.value].lines;
  const auto line = lines.find(write.key);
  const bool wasFirst = line->second.front() == id;
  std::erase(line->second, id);
  const WriteId next = wasFirst && !line->second.empty() ? line->second.front() : 0;
  if (line->second.empty()) lines.erase(line);
  if (next != 0 && !whyNotPrimary(write.partition)) begin(next);
  write.done(std::move(result));
}

void StoreRules::expire(WriteId id) {
  const auto found = writes_.find(id);
  if (found == writes_.end()) return;
  const bool begun = found->second.epoch != Epoch();
  // The result names no primary, because the caller would retry there at once, and this store is overloaded.
  StoreResult result{begun ? StoreResult::Code::Unknown : StoreResult::Code::NotPrimary};
  const Write& first = writes_.at(shards_[found->second.partition.value].lines.at(found->second.key).front());
  std::vector<NodeId> silent;
  for (const MemberId owner : first.missing) silent.push_back(map_.idOf(owner));
  if (!silent.empty()) result.reason = "the store of " + joined(silent) + " did not take the write in time";
  finish(id, std::move(result));
}

}  // namespace clusterkit
