#include "clients/cpp/sharding/partition_copier.hpp"

#include <utility>

namespace clusterkit {

PartitionCopier::PartitionCopier(const Dependencies& dependencies, std::function<void(PartitionId)> queueWork)
    : loop_(dependencies.loop),
      ports_(dependencies.ports),
      view_(dependencies.view),
      marks_(dependencies.marks),
      queueWork_(std::move(queueWork)) {}

void PartitionCopier::reset() { partitions_.assign(view_.map().partitions.size(), Progress()); }

void PartitionCopier::onEpoch(PartitionId partition) {
  const LogIndex order = view_.at(partition).orderFor(view_.self());
  const LogIndex previous = std::exchange(partitions_[partition.value].order, order);
  if (order && order != previous) queue({view_.map().cluster, partition, order});
  abandonLostSource(partition);
}

// An order is a log index, so two clusters may have equal ones.
bool PartitionCopier::isStillOrdered(const Copy& copy) const {
  return view_.serves() && copy.cluster == view_.map().cluster &&
         partitions_[copy.partition.value].order == copy.order;
}

// The copy does not begin at once, because it begins with a mark, which waits for the application's disk.
void PartitionCopier::queue(Copy copy) {
  const PartitionId partition = copy.partition;
  partitions_[partition.value].queued = std::move(copy);
  queueWork_(partition);
}

void PartitionCopier::retryLater(Copy copy) {
  ++copy.attempt;
  loop_.timerAfter(kStoreRetry, lifetime_.guard([this, copy = std::move(copy)] {
    if (isStillOrdered(copy)) queue(copy);
  }));
}

bool PartitionCopier::beginQueuedCopy(PartitionId partition) {
  std::optional<Copy> copy = std::exchange(partitions_[partition.value].queued, std::nullopt);
  if (!copy || !isStillOrdered(*copy)) return false;
  copy->sources = chooseSources(*copy);
  if (!copy->sources.empty() && marks_.tryToMark(partition))  // rule MarkBeforeNewEpoch
    copyFromNextSource(*copy);
  else
    retryLater(*std::move(copy));
  return true;
}

// Returns the stores that this attempt copies from. The list is empty if there is none now.
Owners PartitionCopier::chooseSources(const Copy& copy) const {
  const PartitionOwnership& now = view_.at(copy.partition);
  const Owners& inSync = now.whole;  // rule CopyFromWholeOwner
  Owners sources;
  if (!inSync.empty()) {
    // Each in-sync owner has all data, so one is enough. A retry takes the next, in case this one has failed.
    sources = {inSync[copy.attempt % inSync.size()]};
  } else if (copy.sources.empty()) {
    // No store is known to have all data, so that of all offering stores is merged (protocol.md, "To merge").
    sources = now.mergeFrom;
  } else {
    // A retry of a merge skips the sources that it has finished.
    sources = copy.sources;
  }
  std::erase(sources, view_.self());
  return sources;
}

// `onAgreed` gets the `run` of the source's reply. Without agreement, the copy is retried.
void PartitionCopier::askSource(const Copy& copy, StoreRequest::Kind kind,
                                std::function<void(std::uint64_t)> onAgreed) {
  const PartitionOwnership& now = view_.at(copy.partition);
  const MemberId source = copy.sources.back();
  if (!now.isSource(source)) return retryLater(copy);
  partitions_[copy.partition.value].awaitingSource = copy;
  auto onReply = [this, copy, onAgreed = std::move(onAgreed)](const std::optional<StoreReply>& reply) {
    if (!isStillOrdered(copy)) return;
    std::optional<Copy>& awaiting = partitions_[copy.partition.value].awaitingSource;
    const bool isAbandoned = !awaiting || awaiting->attempt != copy.attempt;
    if (isAbandoned) return;
    awaiting.reset();
    agreesToCopy(copy.partition, reply) ? onAgreed(reply->run) : retryLater(copy);
  };
  ports_.send(source,
              {.kind = kind, .partition = copy.partition, .epoch = now.epoch, .cluster = view_.map().cluster},
              lifetime_.guard(std::move(onReply)));
}

// The source must itself say that it is in sync (rule CopyFromWholeOwner), because this store's map may be
// old. In a merge no store is in sync, so it is enough that the source knows the epoch.
bool PartitionCopier::agreesToCopy(PartitionId partition, const std::optional<StoreReply>& reply) const {
  if (!reply) return false;
  const bool isMerge = view_.at(partition).whole.empty();
  return reply->code == StoreReply::Code::Done || (isMerge && reply->code == StoreReply::Code::NotWhole);
}

// The requests to a source that hangs time out a few at a time, which would delay the last copy for minutes.
void PartitionCopier::abandonLostSource(PartitionId partition) {
  std::optional<Copy>& awaiting = partitions_[partition.value].awaitingSource;
  if (!awaiting || view_.at(partition).isSource(awaiting->sources.back())) return;
  retryLater(*awaiting);
  awaiting.reset();
}

// The source's response shows that it knows about this copy (rule CopyRequestsCheckEpoch). Whatever it does
// not have by then arrives here as a new write.
void PartitionCopier::copyFromNextSource(const Copy& copy) {
  if (copy.sources.empty()) return report(copy);
  askSource(copy, StoreRequest::Kind::BeginCopy, [this, copy](std::uint64_t runAtBegin) {
    ports_.copy(copy.partition, copy.sources.back(), lifetime_.guard([this, copy, runAtBegin](bool copied) {
      if (!view_.serves() || copy.cluster != view_.map().cluster) return;
      // Even a copy that has failed, or is no longer ordered, may have brought the source's mark along.
      marks_.assumePartial(copy.partition);
      queueWork_(copy.partition);
      if (isStillOrdered(copy)) copied ? verifySource(copy, runAtBegin) : retryLater(copy);
    }));
  });
}

// Accepts what was copied from the last of `copy.sources` only if that store names the same run as before the
// copy (rule SourceWholeThroughoutCopy). Its run changes when it restarts, ceases to be in sync or drops the
// partition, and in each case it may have lost data that was still to be copied.
void PartitionCopier::verifySource(const Copy& copy, std::uint64_t runAtBegin) {
  askSource(copy, StoreRequest::Kind::EndCopy,
            [this, rest = copy, runAtBegin](std::uint64_t runAtEnd) mutable {
              if (runAtEnd != runAtBegin) return retryLater(std::move(rest));
              rest.sources.pop_back();
              copyFromNextSource(rest);
            });
}

// The report makes this store in sync (rule WholeOnlyByReport). Its own mark first replaces the one that came
// with the copy, which counts as partial (rule CopiedMarkIsPartial).
void PartitionCopier::report(const Copy& copy) {
  if (!marks_.tryToMark(copy.partition)) return retryLater(copy);
  unreported_.push_back(copy);
  if (!isReportingBatch_) reportBatch();
}

// One batch is in progress at a time. The copies that it has not settled are reported singly.
void PartitionCopier::reportBatch() {
  ReportPartitionsReady ready{view_.self(), {}};
  std::vector<Copy> batch;
  for (; !unreported_.empty() && batch.size() < kMaxReadyCopies; unreported_.pop_front()) {
    const Copy& copy = unreported_.front();
    if (!isStillOrdered(copy)) continue;
    ready.copies.push_back({copy.partition, copy.order});
    batch.push_back(copy);
  }
  isReportingBatch_ = !batch.empty();
  if (!isReportingBatch_) return;
  ports_.report(std::move(ready), lifetime_.guard([this, sent = std::move(batch)](bool) {
    for (const Copy& copy : sent)
      if (isStillOrdered(copy)) reportSingly(copy);
    reportBatch();
  }));
}

void PartitionCopier::reportSingly(const Copy& copy) {
  ports_.report(ReportPartitionReady{copy.partition, view_.self(), copy.order},
                lifetime_.guard([this, copy](bool accepted) {
                  if (isStillOrdered(copy) && !accepted) retryLater(copy);
                }));
}

}  // namespace clusterkit
