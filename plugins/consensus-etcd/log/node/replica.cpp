#include "log/node/replica.hpp"

#include <algorithm>
#include <string>

#include "log/wire/codec.hpp"
#include "log/wire/stored.hpp"

namespace clusterkit::etcd {
namespace {

constexpr std::uint64_t kMaxBacklog = 64u << 20;
constexpr std::uint64_t kStoreBatchBytes = 4u << 20;

ck_log_entry recordOf(const Entry& entry) {
  return {entry.at.index, entry.at.epoch, static_cast<std::uint32_t>(entry.type), 0, span(entry.data)};
}

}  // namespace

void Replica::advance() {
  if (membersChanged_) reportMembers();
  if (mustRestore_) restore();
  if (restoring_) return;
  if (!isLoaded()) load();
  while (isLoaded() && store()) {
  }
  apply();
  takeSnapshot();
}

void Replica::append(Entry entry) {
  if (entry.type == EntryType::Members) setMembers(parseMembers(recordOf(entry)));
  end_ = entry.at;
  backlog_.push_back(std::move(entry));
}

bool Replica::hasRoom() const { return !installing_ && end_.bytes - applied_.at.bytes < kMaxBacklog; }

void Replica::setMembers(Members members) {
  members_ = std::move(members);
  membersChanged_ = true;
  isMember_ = members_.find(context_.self.id) != nullptr;
  isRemoved_ = isRemoved_ || members_.wasRemoved(context_.self.id);
}

void Replica::reportMembers() {
  membersChanged_ = false;
  std::vector<ck_member> list;
  for (const Member& m : members_.all)
    list.push_back({sizeof(ck_member),
                    m.learner ? CK_MEMBER_LEARNER : CK_MEMBER_VOTER,
                    {sizeof(ck_peer), 0, m.id, m.endpoint.c_str(), span(m.publicKey)}});
  context_.up->members(context_.cx(), list.data(), list.size(), members_.index);
}

void Replica::setDisputed(bool disputed) {
  if (std::exchange(disputed_, disputed) != disputed) disputeChanged_ = true;
}

// Submits one batch. Returns false if there was nothing to submit, or if the store has refused it.
bool Replica::store() {
  if (refusal_ != CK_OK) return false;
  records_.clear();
  std::uint64_t bytes = 0;
  for (std::uint64_t index = stored_ + 1; index <= end_.index && bytes < kStoreBatchBytes; ++index) {
    const Entry& entry = backlog_[index - applied_.at.index - 1];
    records_.push_back(recordOf(entry));
    bytes += entry.data.size();
  }
  const std::uint64_t last = stored_ + records_.size();
  const ck_hard_state hard{std::max(hard_.term, end_.epoch), 0, std::max(hard_.commit, last)};
  // Only the tools read the commit index, and each update costs the store a page. So it is written rarely.
  const bool writesHardState =
      hard.term != hard_.term || (hard.commit != hard_.commit && context_.due(nextHardAt_));
  if (records_.empty() && !writesHardState && compactTo_ == 0 && !disputeChanged_) return false;

  const ck_named_value dispute{kDisputedName, disputed_ ? span("1") : ck_span{}};
  ck_store_batch batch{};
  batch.size = sizeof batch;
  batch.flags = !isAnchored() || disputeChanged_ ? CK_BATCH_SYNC : 0;
  batch.hard = writesHardState ? &hard : nullptr;
  batch.entries = records_.empty() ? nullptr : records_.data();
  batch.entry_count = records_.size();
  batch.compact_to = compactTo_;
  batch.meta = disputeChanged_ ? &dispute : nullptr;
  batch.meta_count = disputeChanged_ ? 1 : 0;
  refusal_ = context_.store->submit(context_.storeSelf, &batch, lastSeq_ + 1);
  if (refusal_ == CK_AGAIN || refusal_ == CK_NO_SPACE) {
    refusedAt_ = context_.now();
    context_.again();
    return false;
  }
  if (refusal_ != CK_OK)
    throw Error(refusal_, "the store refused the log up to index " + std::to_string(last));

  unsynced_.emplace_back(++lastSeq_, last);
  stored_ = last;
  first_ = std::max(first_, std::exchange(compactTo_, 0) + 1);
  disputeChanged_ = false;
  if (writesHardState) {
    hard_ = hard;
    nextHardAt_ = context_.now() + context_.longPause();
  }
  return true;
}

void Replica::onDurable(std::uint64_t uptoSeq) {
  for (; !unsynced_.empty() && unsynced_.front().first <= uptoSeq; unsynced_.pop_front())
    durable_ = std::max(durable_, unsynced_.front().second);
}

// Applies only what the store has accepted: the host's own data in the store must not get ahead of the log.
void Replica::apply() {
  const std::uint64_t count = std::min(stored_, end_.index) - applied_.at.index;
  if (count == 0 || hostBusy_) return;
  handing_.clear();
  for (std::uint64_t i = 0; i < count; ++i)
    if (const Entry& entry = backlog_[i]; entry.type == EntryType::Command)
      handing_.push_back({entry.at.index, entry.at.epoch, span(entry.data)});
  hostBusy_ = true;
  if (!handing_.empty() && context_.up->commit(context_.cx(), handing_.data(), handing_.size()) != CK_OK)
    return;
  hostBusy_ = false;
  for (std::uint64_t i = 0; i < count; ++i, backlog_.pop_front()) {
    const Entry& entry = backlog_.front();
    if (entry.type == EntryType::Members) applied_.members = parseMembers(recordOf(entry));
    applied_.at = entry.at;
  }
  context_.again();
}

void Replica::wantSnapshot() {
  if (writingSnapshot_ == 0 && !std::exchange(snapshotWanted_, true)) context_.again();
}

void Replica::takeSnapshot() {
  const Position& at = applied_.at;
  if (!isLoaded() || installing_ || writingSnapshot_ != 0 || at.index <= snapshot_.index) return;
  if (!snapshotWanted_ && at.index - snapshot_.index < context_.settings.snapshotEntries &&
      at.bytes - snapshot_.bytes < context_.settings.snapshotBytes)
    return;
  snapshotWanted_ = false;
  writingSnapshot_ = at.index;
  const std::string config = encode(applied_);
  const ck_snap_meta meta = metaOf(applied_, config);
  context_.up->snapshot(context_.cx(), &meta);
}

void Replica::onSnapshot(const ck_snap_meta& meta) {
  if (meta.index >= writingSnapshot_) writingSnapshot_ = 0;
  if (meta.index <= snapshot_.index) return;
  snapshot_ = checkpointOf(meta).at;
  compactTo_ = snapshot_.index;
}

// The store writes one snapshot at a time. It aborts this node's own snapshot, and sends no notification.
void Replica::beginInstall() {
  installing_ = true;
  writingSnapshot_ = 0;
}

void Replica::endInstall(const Checkpoint* installed) {
  installing_ = false;
  if (installed == nullptr) return;
  applied_ = *installed;
  end_ = snapshot_ = applied_.at;
  stored_ = durable_ = end_.index;
  first_ = end_.index + 1;
  compactTo_ = 0;
  setMembers(applied_.members);
  mustRestore_ = true;
}

}  // namespace clusterkit::etcd
