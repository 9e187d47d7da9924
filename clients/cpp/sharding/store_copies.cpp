// A store's work on entire partitions: it copies, merges, marks and drops them.
#include <algorithm>

#include "clients/cpp/sharding/store_rules.hpp"

namespace clusterkit {

// --- Copying ---

bool StoreRules::copies(const Copy& copy) const {
  return started_ && copy.cluster == map_.cluster && shards_[copy.partition.value].order == copy.order;
}

// The copy is queued as a chore, because it begins with a mark, which waits for the application's disk.
void StoreRules::queueCopy(Copy copy) {
  const PartitionId partition = copy.partition;
  shards_[partition.value].due = std::move(copy);
  addChore(partition);
}

// Copies from one in-sync owner, or in a merge from every node that has offered data.
void StoreRules::beginCopy(Copy copy) {
  const PartitionOwnership& now = at(copy.partition);
  const Owners& whole = now.whole;  // rule CopyFromWholeOwner
  if (!whole.empty()) copy.sources = {whole[copy.attempt % whole.size()]};
  if (copy.sources.empty()) copy.sources = now.mergeFrom;
  std::erase(copy.sources, self_);
  if (copy.sources.empty() || !tryToMark(copy.partition)) return copyAgain(std::move(copy));
  copyFromNext(std::move(copy));
}

void StoreRules::copyAgain(Copy copy) {
  ++copy.attempt;
  loop_.timerAfter(kStoreRetry, lifetime_.guard([this, copy = std::move(copy)] {
    if (copies(copy)) queueCopy(copy);
  }));
}

// `then` gets the source's `run`. In a merge, no source is in sync.
void StoreRules::askSource(const Copy& copy, StoreRequest::Kind kind,
                           std::function<void(std::uint64_t)> then) {
  if (!at(copy.partition).isSource(copy.sources.back())) return copyAgain(copy);
  shards_[copy.partition.value].asking = copy;
  send(copy.sources.back(), {kind, copy.partition, at(copy.partition).epoch},
       [this, copy, then = std::move(then)](const std::optional<StoreReply>& reply) {
         if (!copies(copy)) return;
         std::optional<Copy>& asking = shards_[copy.partition.value].asking;
         if (!asking || asking->attempt != copy.attempt) return;
         asking.reset();
         const bool merges = at(copy.partition).whole.empty();
         const bool may = reply && (reply->code == StoreReply::Code::Done ||
                                    (merges && reply->code == StoreReply::Code::NotWhole));
         may ? then(reply->run) : copyAgain(copy);
       });
}

// The requests to a source that hangs time out a few at a time, which would delay the last copy for minutes.
void StoreRules::leaveLostSource(PartitionId partition) {
  std::optional<Copy>& asking = shards_[partition.value].asking;
  if (!asking || at(partition).isSource(asking->sources.back())) return;
  copyAgain(*asking);
  asking.reset();
}

// The source's response shows that it knows about this copy. Whatever it does not have by then arrives here
// as a new write.
void StoreRules::copyFromNext(Copy copy) {
  if (copy.sources.empty()) return reportCopy(copy);
  askSource(copy, StoreRequest::Kind::BeginCopy, [this, copy](std::uint64_t run) {
    ports_.copy(copy.partition, copy.sources.back(), lifetime_.guard([this, copy, run](bool copied) {
      if (!started_ || copy.cluster != map_.cluster) return;
      marks_.doubt(copy.partition);
      addChore(copy.partition);
      if (copies(copy)) copied ? endCopy(copy, run) : copyAgain(copy);
    }));
  });
}

// A source that has restarted, or was not in sync throughout, may have lost data that was still to be copied.
void StoreRules::endCopy(const Copy& copy, std::uint64_t run) {
  askSource(copy, StoreRequest::Kind::EndCopy, [this, rest = copy, run](std::uint64_t runNow) mutable {
    if (runNow != run) return copyAgain(std::move(rest));
    rest.sources.pop_back();
    copyFromNext(std::move(rest));
  });
}

void StoreRules::reportCopy(const Copy& copy) {
  if (!tryToMark(copy.partition)) return copyAgain(copy);
  unreported_.push_back(copy);
  if (!reportsBatch_) reportBatch();
}

// One batch is in progress at a time. The copies that it has not settled are reported singly, which also
// serves clusters that accept no batches.
void StoreRules::reportBatch() {
  ReportPartitionsReady report{self_, {}};
  std::vector<Copy> batch;
  for (; !unreported_.empty() && batch.size() < kMaxReadyCopies; unreported_.pop_front()) {
    const Copy& copy = unreported_.front();
    if (!copies(copy)) continue;
    report.copies.push_back({copy.partition, copy.order});
    batch.push_back(copy);
  }
  reportsBatch_ = !batch.empty();
  if (!reportsBatch_) return;
  ports_.report(std::move(report), lifetime_.guard([this, sent = std::move(batch)](bool) {
    for (const Copy& copy : sent)
      if (copies(copy)) reportSingly(copy);
    reportBatch();
  }));
}

void StoreRules::reportSingly(const Copy& copy) {
  ports_.report(ReportPartitionReady{copy.partition, self_, copy.order},
                lifetime_.guard([this, copy](bool accepted) {
                  if (copies(copy) && !accepted) copyAgain(copy);
                }));
}

// --- Marks and drops ---

bool StoreRules::tryToMark(PartitionId partition) try {
  marks_.mark(partition);
  return true;
} catch (const std::exception&) {
  return false;  // The error is already logged.
}

// One chore runs per turn of the loop, so that thousands of them delay neither writes nor heartbeats.
void StoreRules::addChore(PartitionId partition) {
  chores_.insert(partition);
  if (!std::exchange(doesChores_, true)) doNextChore();
}

void StoreRules::doNextChore() {
  loop_.post(lifetime_.guard([this] {
    doesChores_ = !chores_.empty();
    if (!doesChores_) return;
    const PartitionId partition = chores_.extract(chores_.begin()).value();
    const PartitionOwnership& now = at(partition);
    if (const auto due = std::exchange(shards_[partition.value].due, std::nullopt); due && copies(*due))
      beginCopy(*due);
    else if (!now.isOwner(self_))
      dropIfOthersHaveIt(partition);
    else if (now.isWhole(self_) && !marks_.isCurrent(partition))
      tryToMark(partition);
    doNextChore();
  }));
}

void StoreRules::dropIfOthersHaveIt(PartitionId partition) {
  Shard& shard = shards_[partition.value];
  const PartitionMark* mark = marks_.find(partition);
  const bool isForgotten = !map_.tracksStores && mark != nullptr && mark->cluster != map_.cluster;
  if (!shard.mayHaveData || !at(partition).primary || isForgotten) return;  // rule DropOnlyWhenOthersServe
  shard.mayHaveData = false;
  shard.generation = ++lastGeneration_;
  try {
    data_.drop(partition);
    if (mark != nullptr) marks_.mark(partition, Holding::Dropped);
  } catch (const std::exception&) {
    // The error is already logged. Surplus data does no harm.
  }
}

}  // namespace clusterkit
