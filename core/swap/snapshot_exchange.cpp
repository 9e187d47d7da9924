#include "swap/snapshot_exchange.hpp"

#include <algorithm>
#include <utility>

namespace clusterkit {

namespace {

constexpr std::uint64_t kMaxPieceBytes = 256 * 1024;
constexpr Duration kCopyLifetime = std::chrono::seconds(10);
constexpr Duration kPieceTimeout = std::chrono::seconds(2);
constexpr unsigned kMaxIdlePolls = 10;

}  // namespace

std::function<SnapshotSource()> sourcesOf(std::shared_ptr<const SnapshotCopy> copy) {
  return [copy = std::move(copy)]() -> SnapshotSource {
    return [copy, at = copy->pieces.begin()]() mutable -> std::optional<std::string> {
      if (at == copy->pieces.end()) return std::nullopt;
      return (at++)->second;
    };
  };
}

void SnapshotServer::serve(MemberId to, const LogSnapshotRequest& request) {
  expiry_.startAfter(kCopyLifetime);
  if (!copy_) return load();
  const SnapshotMeta& meta = copy_->meta;
  if (!meta.index || copy_->pieces.empty()) return;
  const auto& [offset, bytes] = *std::prev(copy_->pieces.upper_bound(request.offset));
  (void)parts_.coordinator.peers().send(to, Lane::Bulk,
                                        LogSnapshotPiece{request.log, offset, meta.index, meta.term,
                                                         copy_->size(), meta.checksum, meta.config, bytes},
                                        parts_.loop.now() + kPieceTimeout);
}

// The callbacks end with copy_, and so with this object.
void SnapshotServer::load() {
  copy_ = std::make_shared<SnapshotCopy>();
  const std::weak_ptr<SnapshotCopy> wanted = copy_;
  const std::uint64_t limit = std::min(kMaxPieceBytes, parts_.stack.transport().maxMessage() / 2);
  parts_.stack.store().readSnapshot(
      [wanted, limit](std::string_view bytes) {
        const auto copy = wanted.lock();
        if (!copy) return;
        if (copy->pieces.empty() || copy->pieces.rbegin()->second.size() + bytes.size() > limit)
          copy->pieces.emplace(copy->size(), bytes);
        else
          copy->pieces.rbegin()->second += bytes;
      },
      [this, wanted](Result<SnapshotMeta> meta) {
        if (wanted.expired()) return;
        if (meta) {
          copy_->meta = std::move(meta.value());
          return;
        }
        parts_.log.warn("snapshot_not_served", {{"reason", meta.failure().text}});
        clear();
      });
}

void SnapshotFetcher::offer(MemberId source, std::uint64_t log) {
  if (source_ && log == log_ && (source == source_ || idlePolls_ < kMaxIdlePolls)) return;
  source_ = source;
  log_ = log;
  idlePolls_ = 0;
  clear();
}

void SnapshotFetcher::poll() {
  if (source_ && idlePolls_++ > 0) request();
}

void SnapshotFetcher::request() {
  (void)parts_.coordinator.peers().send(source_, Lane::Control, LogSnapshotRequest{log_, copy_.size()},
                                        parts_.loop.now() + kPieceTimeout);
}

std::shared_ptr<const SnapshotCopy> SnapshotFetcher::take(MemberId from, const LogSnapshotPiece& piece) {
  if (from != source_ || piece.log != log_ || piece.bytes.empty()) return nullptr;
  if (piece.index != copy_.meta.index)
    copy_ = {{piece.index, piece.term, piece.config, piece.totalSize, piece.checksum}, {}};
  if (piece.offset != copy_.size()) return nullptr;
  idlePolls_ = 0;
  copy_.pieces.emplace(piece.offset, piece.bytes);
  if (copy_.size() >= copy_.meta.totalSize)
    return std::make_shared<const SnapshotCopy>(std::exchange(copy_, {}));
  request();
  return nullptr;
}

}  // namespace clusterkit
