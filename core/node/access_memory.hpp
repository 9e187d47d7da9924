// Remembers across restarts what the cluster allows clients without a token.
#pragma once

#include <optional>

#include "cluster/replication/coordinator.hpp"
#include "datadir/access_mark.hpp"
#include "host/ports/store_port.hpp"
#include "runtime/log.hpp"

namespace clusterkit {

// AccessMemory keeps the last known access mode as a named value in the store. Without it, a node that
// restarts would serve unauthenticated clients until it has read its state. Use it on the node loop.
class AccessMemory final : public ClusterObserver {
 public:
  // Registers the object as an observer of `coordinator`. All arguments must outlive it.
  AccessMemory(Coordinator& coordinator, StorePort& store, Log& log);

  // Reads the stored mode, then calls `done`. A value that cannot be read is taken as "closed".
  void load(UniqueFunction<void()> done);
  // Returns the mode that the node last knew, if it has known one. Call it after load() is done.
  std::optional<AccessMode> lastMode() const { return mode_; }

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  StorePort& store_;
  Log& log_;
  std::optional<AccessMode> mode_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
