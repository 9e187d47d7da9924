// Remembers across restarts whether the cluster requires authentication.
#pragma once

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
  // Returns true if authentication was required when the node last knew. Call it after load() is done.
  bool wasClosed() const { return closed_; }

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  StorePort& store_;
  Log& log_;
  bool closed_ = false;
  Lifetime lifetime_;
};

}  // namespace clusterkit
