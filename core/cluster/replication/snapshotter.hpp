// Writes and reads the state's snapshots through the store. Everything [loop].
#pragma once

#include <string>

#include "cluster/model/state.hpp"
#include "host/ports/consensus_port.hpp"
#include "host/ports/store_port.hpp"
#include "runtime/event_loop.hpp"
#include "runtime/log.hpp"

namespace clusterkit {

// Encodes while the store writes, so that the state's bytes never exist as a whole.
SnapshotSource sourceOf(ClusterState state);

class Snapshotter {
 public:
  using Restored = UniqueFunction<void(Result<ClusterState>)>;

  Snapshotter(EventLoop& loop, StorePort& store, ConsensusPort& consensus, Log& log);
  ~Snapshotter();
  Snapshotter(const Snapshotter&) = delete;
  Snapshotter& operator=(const Snapshotter&) = delete;

  // Writes `state` as the snapshot of meta.index and tells the consensus once it is durable. A failure (a
  // full disk) is tried again with the same state until it succeeds or a newer snapshot is there.
  void write(const SnapshotMeta& meta, ClusterState state);
  void read(Restored done);

 private:
  void tryWrite(SnapshotMeta meta, ClusterState state);

  EventLoop& loop_;
  StorePort& store_;
  ConsensusPort& consensus_;
  Log& log_;
  TimerId retry_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
