#include "log/follow/download.hpp"

#include <algorithm>
#include <utility>

#include "log/wire/codec.hpp"
#include "log/wire/stored.hpp"

namespace clusterkit::etcd {
namespace {

constexpr std::uint64_t kChunksPerRead = 4;

}  // namespace

std::uint64_t Download::needs() const {
  return chain_.hasGap() ? std::max(replica_.end().index, damaged_) + 1 : 0;
}

std::optional<Problem> Download::problem() const {
  if (!gapSince_ || transfer_ || context_.clock() - *gapSince_ < context_.lease()) return std::nullopt;
  return Problem{CK_PROBLEM_OTHER,
                 "the log in etcd cannot be read after index " + std::to_string(replica_.end().index) +
                     ", and no snapshot there helps: start a node that has a newer log, which uploads one; "
                     "upgrade this node if it is older than the others"};
}

void Download::advance() {
  if (!chain_.hasGap())
    gapSince_.reset();
  else if (!gapSince_)
    gapSince_ = context_.now();

  if (!transfer_ && gapSince_) beginIfSnapshotBridgesGap();
  if (!transfer_ || transfer_->busy) return;
  Transfer& transfer = *transfer_;
  if (!reader_.isGood()) return fail("the data in etcd is not this cluster's any more", false);
  transfer.busy = true;
  if (!transfer.chunks.empty())
    write(transfer);
  else if (transfer.offset < transfer.manifest.size)
    fetch(transfer);
  else
    commit(transfer);
}

// The engine's snapshot replaces this node's state and log. That loses nothing if the snapshot is ahead of
// that log, and the engine has not contradicted it (../README.md, "After a rewind", which also has the
// limits).
void Download::beginIfSnapshotBridgesGap() {
  if (!reader_.isGood() || !replica_.isQuiet()) return;
  const std::optional<Manifest>& manifest = reader_.view().manifest;
  const bool isUploaded = manifest && manifest->size != 0;
  if (!isUploaded) return;
  const std::uint64_t index = manifest->checkpoint.at.index;
  const bool isAhead = index > replica_.end().index;
  // A damaged snapshot is retried later than others, and needs() asks the leader for a newer one meanwhile.
  if (isAhead && context_.due(index == damaged_ ? retryDamagedAt_ : retryAt_)) begin(*manifest);
}

void Download::begin(const Manifest& manifest) {
  // Epochs never decrease along a log, so such a snapshot belongs to another history.
  if (manifest.checkpoint.at.epoch < replica_.end().epoch)
    return reader_.contradict("has a snapshot of an older epoch than this node's log");
  chain_.clear();
  replica_.beginInstall();
  Transfer& transfer = transfer_.emplace(Transfer{manifest, 0, 0, {}, false});
  const std::string config = encode(manifest.checkpoint);
  ck_snap_meta meta = metaOf(manifest.checkpoint, config);
  meta.total_size = manifest.size;
  meta.checksum = manifest.checksum;
  if (context_.store->snap_create(context_.storeSelf, &meta, &transfer.handle) == CK_OK) return;
  transfer.handle = 0;
  fail("the store begins no snapshot", false);
}

void Download::fetch(Transfer& transfer) {
  const KeyRange range{context_.keys.chunk(transfer.manifest, transfer.offset),
                       context_.keys.chunks(transfer.manifest).end, kChunksPerRead};
  context_.read({range}, [this, &transfer](Response response) {
    transfer.busy = false;
    if (response.outcome != Outcome::Done) return fail(response.text, false);
    std::uint64_t offset = transfer.offset;
    for (Record& record : response.records[0]) {
      if (record.key != context_.keys.chunk(transfer.manifest, offset) || record.value.empty()) break;
      offset += record.value.size();
      transfer.chunks.push_back(std::move(record.value));
    }
    if (transfer.chunks.empty() || offset > transfer.manifest.size)
      fail("etcd lacks the chunk at byte " + std::to_string(transfer.offset), true);
  });
}

void Download::write(Transfer& transfer) {
  const std::uint64_t offset =
      std::exchange(transfer.offset, transfer.offset + transfer.chunks.front().size());
  ck_buf chunk = Buffer::of(std::move(transfer.chunks.front())).release();
  transfer.chunks.pop_front();
  context_.store->snap_write(context_.storeSelf, transfer.handle, offset, &chunk,
                             context_.expect([this, &transfer](const StoreResult& result) {
                               transfer.busy = false;
                               if (!result.ok()) fail(result.text, false);
                             }));
}

void Download::commit(Transfer& transfer) {
  context_.store->snap_commit(context_.storeSelf, std::exchange(transfer.handle, 0),
                              context_.expect([this, &transfer](const StoreResult& result) {
                                if (!result.ok()) return fail(result.text, result.status == CK_CORRUPT);
                                const Manifest& manifest = transfer.manifest;
                                context_.host.log(
                                    CK_LOG_INFO, "etcd_snapshot_downloaded",
                                    {{"index", manifest.checkpoint.at.index}, {"bytes", manifest.size}});
                                chain_.clear();
                                replica_.endInstall(&manifest.checkpoint);
                                transfer_.reset();
                              }));
}

void Download::fail(const std::string& why, bool damaged) {
  if (!transfer_) return;
  const std::uint64_t index = transfer_->manifest.checkpoint.at.index;
  context_.host.log(CK_LOG_WARN, "etcd_download_failed", {{"index", index}, {"reason", why}});
  if (transfer_->handle != 0) context_.store->snap_abort(context_.storeSelf, transfer_->handle);
  transfer_.reset();
  replica_.endInstall(nullptr);
  retryAt_ = context_.now() + context_.longPause();
  retryDamagedAt_ = context_.now() + 2 * context_.lease();
  if (damaged) damaged_ = index;
  reader_.askSurvey();
  context_.again();
}

}  // namespace clusterkit::etcd
