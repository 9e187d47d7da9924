#include "log/lead/archive.hpp"

#include <algorithm>
#include <utility>

#include "log/wire/codec.hpp"
#include "log/wire/stored.hpp"

namespace clusterkit::etcd {
namespace {

constexpr std::uint64_t kChunkBytes = 512u << 10;
constexpr int kTriesOfAChunk = 5;

}  // namespace

void Archive::advance() {
  const std::optional<Leader>& leaderValue = leadership_.leaderValue();
  if (leaderValue) watchSpace(*leaderValue);
  if (upload_) {
    if (upload_->busy) return;
    if (leaderValue != upload_->leaderValue) return end("this node does not lead any more");
    if (context_.due(retryAt_)) proceed(*upload_);
  } else if (leaderValue && reader_.view().survey >= awaitedSurvey_ && isDue() &&
             !context_.health.whyFull(context_.now()) && context_.due(retryAt_)) {
    open(*leaderValue);
  }
}

// Returns whether to upload this node's snapshot. If a required one does not exist yet, it asks for that.
bool Archive::isDue() {
  const std::optional<Manifest>& manifest = reader_.view().manifest;
  const Position published = manifest ? manifest->checkpoint.at : Position();
  const Position& local = replica_.snapshot();
  const bool firstIsMissing = manifest && manifest->size == 0;
  const bool followerNeedsNewer = peers_.needs() > published.index;
  if (!firstIsMissing && !followerNeedsNewer) {
    // An upload costs as much as the state is large. It waits until the log has grown by that size, so
    // uploads at most double the bytes written.
    return local.index > published.index && local.index >= minUploadIndex_ &&
           local.bytes - published.bytes >= (manifest ? manifest->size : 0);
  }
  const std::uint64_t required = std::max(minUploadIndex_, firstIsMissing ? published.index : peers_.needs());
  if (local.index < required && replica_.applied().index >= required) replica_.wantSnapshot();
  return local.index >= required;
}

void Archive::open(const Leader& leaderValue) {
  Upload& upload = upload_.emplace(Upload());
  upload.leaderValue = leaderValue;
  upload.replaced = reader_.view().manifest;
  upload.replacedBytes = reader_.view().manifestBytes;
  upload.busy = true;
  context_.store->snap_open(context_.storeSelf, context_.expect([this, &upload](const StoreResult& result) {
    upload.busy = false;
    if (!result.ok()) return unreadable(result.text);
    const auto& meta = *reinterpret_cast<const ck_snap_meta*>(result.payload.bytes().data());
    upload.handle = result.value0;
    upload.manifest = {checkpointOf(meta), upload.leaderValue.epoch, meta.total_size, meta.checksum};
    if (meta.total_size == 0) unreadable("it is empty");
  }));
}

// The size of a chunk does not depend on how much the store reads at once, so a repeated upload puts the same
// keys.
void Archive::proceed(Upload& upload) {
  const std::uint64_t size =
      std::min({kChunkBytes, context_.largestValue(), upload.manifest.size - upload.offset});
  if (size == 0 && upload.checksum.value() != upload.manifest.checksum)
    return unreadable("its checksum fails");
  // A restored backup of etcd may have this leader's key too, but lack the entries of this snapshot.
  if (size == 0 && upload.awaitedRead == 0) upload.awaitedRead = reader_.askHead();
  if (reader_.view().read < upload.awaitedRead) return;
  upload.busy = true;
  if (size == 0)
    publish(upload);
  else if (upload.chunk.size() < size)
    readChunk(upload, size - upload.chunk.size());
  else
    putChunk(upload);
}

void Archive::readChunk(Upload& upload, std::uint64_t size) {
  context_.store->snap_read(context_.storeSelf, upload.handle.value_or(0),
                            upload.offset + upload.chunk.size(), size,
                            context_.expect([this, &upload](const StoreResult& result) {
                              upload.busy = false;
                              if (!result.ok()) return unreadable(result.text);
                              if (result.payload.bytes().empty()) return unreadable("it ends too early");
                              upload.chunk += result.payload.bytes();
                              upload.checksum.add(result.payload.bytes());
                            }));
}

void Archive::putChunk(Upload& upload) {
  Transaction transaction = context_.fenced(upload.leaderValue);
  transaction.requiredKey = upload.lastChunkKey;
  transaction.puts.push_back({context_.keys.chunk(upload.manifest, upload.offset), upload.chunk});
  context_.write(std::move(transaction), [this, &upload](const Response& response) {
    upload.busy = false;
    const bool isLost = response.outcome == Outcome::Unknown || response.outcome == Outcome::NotDone;
    if (response.outcome == Outcome::Done) {
      upload.lastChunkKey = context_.keys.chunk(upload.manifest, upload.offset);
      upload.offset += std::exchange(upload.chunk, {}).size();
      upload.failures = 0;
    } else if (isLost && ++upload.failures < kTriesOfAChunk) {
      retryAt_ = context_.now() + context_.shortPause();
    } else {
      end(response.text.empty() ? "the leader has changed, or etcd has lost a chunk" : response.text);
    }
  });
}

void Archive::publish(Upload& upload) {
  const Keys& keys = context_.keys;
  const std::uint64_t index = upload.manifest.checkpoint.at.index;
  Transaction transaction = context_.fenced(upload.leaderValue);
  transaction.conditions.push_back({keys.manifest(), upload.replacedBytes});
  transaction.requiredKey = upload.lastChunkKey;
  transaction.puts.push_back({keys.manifest(), encode(upload.manifest)});
  deleteOlderThanPrevious(transaction, upload);
  context_.write(std::move(transaction), [this, &upload, index](const Response& response) {
    manifestInDoubt_ =
        response.outcome == Outcome::Unknown || (manifestInDoubt_ && response.outcome != Outcome::Done);
    if (response.outcome != Outcome::Done)
      return end(response.text.empty() ? "the leader or the snapshot in etcd has changed" : response.text);
    context_.host.log(CK_LOG_INFO, "etcd_snapshot_uploaded",
                      {{"index", index}, {"bytes", upload.manifest.size}});
    context_.engine.reclaim();
    end({});
  });
}

void Archive::unreadable(const std::string& why) {
  minUploadIndex_ = std::max(minUploadIndex_, replica_.snapshot().index + 1);
  replica_.wantSnapshot();
  end("this node's snapshot cannot be read, and a newer one is written: " + why);
}

void Archive::end(const std::string& failure) {
  if (!failure.empty()) context_.host.log(CK_LOG_WARN, "etcd_upload_failed", {{"reason", failure}});
  if (upload_ && upload_->handle) context_.store->snap_close(context_.storeSelf, *upload_->handle);
  upload_.reset();
  retryAt_ = context_.now() + (failure.empty() ? Duration() : context_.longPause());
  awaitedSurvey_ = reader_.askSurvey();
}

}  // namespace clusterkit::etcd
