#include "swap/log_installer.hpp"

#include "host/ports/restore_mark.hpp"

namespace clusterkit {

LogInstaller::LogInstaller(SwapParts parts, Order order, std::function<void(const std::string&)> delayed,
                           std::function<void(StoredLog)> done)
    : parts_(parts), order_(std::move(order)), delayed_(std::move(delayed)), done_(std::move(done)) {
  mark();
}

// The mark applies only to a snapshot after the seal, and the old log never has one.
void LogInstaller::mark() {
  if (!order_.marksAsRestored) return announce();
  parts_.stack.store().putMeta(kRestoreMarkName, restoreMarkOf(order_.meta.index),
                               lifetime_.guard([this](const CallOutcome& outcome) {
                                 if (!outcome.ok())
                                   return repeat(&LogInstaller::mark, {outcome.status, outcome.text});
                                 announce();
                               }));
}

void LogInstaller::announce() {
  parts_.stack.store().putMeta(kLogRecordName,
                               encodeLogRecord(parts_.coordinator.peers().cluster(), order_.from, order_.to),
                               lifetime_.guard([this](const CallOutcome& outcome) {
                                 if (!outcome.ok())
                                   return repeat(&LogInstaller::announce, {outcome.status, outcome.text});
                                 writeSnapshot();
                               }));
}

// Stale may mean that an earlier attempt has succeeded after all. adopt() finds out.
void LogInstaller::writeSnapshot() {
  parts_.stack.store().createSnapshot(order_.meta, order_.source(),
                                      lifetime_.guard([this](const CallOutcome& outcome) {
                                        if (outcome.ok() || outcome.status == Status::Stale) return adopt();
                                        repeat(&LogInstaller::writeSnapshot, {outcome.status, outcome.text});
                                      }));
}

// Only the store knows the size and the checksum of the snapshot.
void LogInstaller::adopt() {
  parts_.stack.store().readSnapshot({}, lifetime_.guard([this](Result<SnapshotMeta> meta) {
    if (!meta) return repeat(&LogInstaller::writeSnapshot, meta.failure());
    if (meta.value().term != order_.meta.term)
      return repeat(&LogInstaller::writeSnapshot, {Status::Stale, "the store keeps another snapshot"});
    StoreImage image;
    image.snapshot = std::move(meta.value());
    adoptLog(parts_.stack.store(), parts_.coordinator.peers().cluster(), {order_.to, image},
             lifetime_.guard([this](Result<StoredLog> log) {
               if (!log) return repeat(&LogInstaller::adopt, log.failure());
               order_.source = nullptr;  // It holds a whole state.
               done_(std::move(log.value()));
             }));
  }));
}

void LogInstaller::repeat(Step step, const Failure& why) {
  using namespace std::chrono_literals;
  repeated_ = step;
  // A conflict only means that the last snapshot of the old log is still being written.
  pause_.startAfter(why.status == Status::Conflict ? 10ms : 500ms);
  if (why.status != Status::Conflict) delayed_(why.status == Status::NoSpace ? "its disk is full" : why.text);
}

}  // namespace clusterkit
