// Writes and reads the state's snapshots through the store. Everything [loop].
#pragma once

#include <memory>
#include <string>

#include "cluster/model/state.hpp"
#include "host/ports/consensus_port.hpp"
#include "host/ports/store_port.hpp"
#include "runtime/background_work.hpp"
#include "runtime/event_loop.hpp"
#include "runtime/log.hpp"
#include "runtime/timer.hpp"

namespace clusterkit {

class SnapshotReader;

// Encodes while the store writes, so that the state's bytes never exist as a whole.
SnapshotSource sourceOf(ClusterState state);

class Snapshotter {
 public:
  using Restored = UniqueFunction<void(Result<ClusterState>)>;

  Snapshotter(EventLoop& loop, BackgroundWork& background, StorePort& store, ConsensusPort& consensus,
              Log& log);
  Snapshotter(const Snapshotter&) = delete;
  Snapshotter& operator=(const Snapshotter&) = delete;

  // Writes `state` as the snapshot of meta.index and tells the consensus once it is durable. A failure (a
  // full disk) is tried again with the same state until it succeeds or a newer snapshot is there.
  void write(const SnapshotMeta& meta, ClusterState state);
  void read(Restored done);
  // From now on a read ends with Cancelled.
  void stop() { stopped_ = true; }

 private:
  void tryWrite(SnapshotMeta meta, ClusterState state);
  void retry();
  void verify(std::shared_ptr<SnapshotReader> reader, Restored done);

  EventLoop& loop_;
  BackgroundWork& background_;
  StorePort& store_;
  ConsensusPort& consensus_;
  Log& log_;
  // These are the arguments of the last failed write. The state is set exactly while `retry_` is pending.
  SnapshotMeta failedMeta_;
  std::unique_ptr<ClusterState> failedState_;
  LoopTimer retry_{loop_, [this] { retry(); }};
  bool stopped_ = false;
  Lifetime lifetime_;
};

}  // namespace clusterkit
