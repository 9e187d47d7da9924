#include "cluster/replication/snapshotter.hpp"

#include <memory>
#include <utility>

#include "cluster/codec/snapshot.hpp"

namespace clusterkit {
namespace {

constexpr Duration kRetry = std::chrono::seconds(2);

}  // namespace

SnapshotSource sourceOf(ClusterState state) {
  return
      [writer = std::make_unique<SnapshotWriter>(std::move(state))]() mutable -> std::optional<std::string> {
        return writer->next(snapshotPiece);
      };
}

Snapshotter::Snapshotter(EventLoop& loop, BackgroundWork& background, StorePort& store,
                         ConsensusPort& consensus, Log& log)
    : loop_(loop), background_(background), store_(store), consensus_(consensus), log_(log) {}

void Snapshotter::write(const SnapshotMeta& meta, ClusterState state) {
  retry_.cancel();  // the older one is not wanted any more
  failedState_.reset();
  tryWrite(meta, std::move(state));
}

void Snapshotter::tryWrite(SnapshotMeta meta, ClusterState state) {
  const MonotonicTime begun = loop_.now();
  auto size = std::make_shared<std::uint64_t>(0);
  auto source = [pieces = sourceOf(state), size]() mutable {
    auto piece = pieces();
    if (piece) *size += piece->size();
    if (!piece || piece->empty()) pieces.reset();  // `kept` is now the last holder of the state
    return piece;
  };
  store_.createSnapshot(
      meta, std::move(source),
      lifetime_.guard([this, meta, begun, size,
                       kept = std::make_unique<ClusterState>(std::move(state))](CallOutcome outcome) mutable {
        if (outcome.ok()) {
          log_.info("snapshot_written", {{"index", meta.index}, {"took_ms", Duration(loop_.now() - begun)}});
          SnapshotMeta written = meta;
          written.totalSize = *size;  // by which a consensus may judge when the next one is worth its cost
          background_.destroy(std::move(kept));
          consensus_.compact(written);
        } else if (outcome.status != Status::Stale && outcome.status != Status::Cancelled) {
          log_.warn("snapshot_failed", {{"index", meta.index}, {"reason", outcome.text}});
          // Two writes can overlap and both fail. Only the later failure is retried.
          failedMeta_ = meta;
          failedState_ = std::move(kept);
          retry_.startAfter(kRetry);
        }
      }));
}

void Snapshotter::retry() {
  const std::unique_ptr<ClusterState> state = std::move(failedState_);
  // The leader's is newer, and the consensus has stopped waiting for this one.
  if (store_.receivesSnapshot()) return;
  tryWrite(failedMeta_, std::move(*state));
}

// Decoded as it is read: a large state keeps nobody waiting, and its bytes never exist as a whole.
void Snapshotter::read(Restored done) {
  auto reader = std::make_shared<SnapshotReader>();
  store_.readSnapshot(
      [reader](std::string_view piece) { reader->feed(piece); },
      lifetime_.guard([this, reader, done = std::move(done)](Result<SnapshotMeta> meta) mutable {
        if (!meta) return done(meta.failure());
        verify(std::move(reader), std::move(done));
      }));
}

// The final checks look at every lock and every service.
void Snapshotter::verify(std::shared_ptr<SnapshotReader> reader, Restored done) {
  const auto result = std::make_shared<std::variant<ClusterState, SnapshotError>>();
  background_.run([reader = std::move(reader), result] { *result = reader->finish(); },
                  lifetime_.guard([this, result, done = std::move(done)]() mutable {
                    if (stopped_) return done(Failure{Status::Cancelled, "the node is stopping"});
                    if (const auto* error = std::get_if<SnapshotError>(result.get()))
                      return done(Failure{Status::Corrupt, error->message});
                    done(std::get<ClusterState>(std::move(*result)));
                  }));
}

}  // namespace clusterkit
