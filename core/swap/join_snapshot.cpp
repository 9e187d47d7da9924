#include "swap/join_snapshot.hpp"

#include <utility>

namespace clusterkit {

JoinSnapshot::JoinSnapshot(SwapParts parts, LogName log, std::vector<MemberId> sources, Hooks hooks)
    : parts_(parts), log_(std::move(log)), sources_(std::move(sources)), hooks_(std::move(hooks)) {
  parts_.coordinator.peers().on<LogSnapshotPiece>(
      [this](MemberId from, const LogSnapshotPiece& piece) { onPiece(from, piece); });
  if (!sources_.empty()) tick();
}

void JoinSnapshot::stop() {
  tick_.cancel();
  installer_.reset();
}

void JoinSnapshot::tick() {
  tick_.startAfter(kSwapReportInterval);
  const MemberId source = sources_[round_++ % sources_.size()];
  fetcher_.offer(source, log_.number);
  fetcher_.poll();
}

void JoinSnapshot::onPiece(MemberId from, const LogSnapshotPiece& piece) {
  if (!tick_.pending()) return;
  const std::shared_ptr<const SnapshotCopy> copy = fetcher_.take(from, piece);
  if (!copy) return;
  tick_.cancel();
  installer_ = std::make_unique<LogInstaller>(
      parts_,
      LogInstaller::Order{log_, {log_.number, log_.plugin, copy->meta.term}, copy->meta, sourcesOf(copy)},
      hooks_.delayed, [this](StoredLog log) {
        parts_.stack.setImage(std::move(log.image));
        hooks_.done(log.name);
      });
}

}  // namespace clusterkit
