// Whether access was closed when this node last knew it: kept beside the log, so that a node that starts again is not open
// to everybody until it has read its state. Everything [loop].
#pragma once

#include "cluster/replication/coordinator.hpp"
#include "datadir/access_mark.hpp"
#include "host/ports/store_port.hpp"
#include "runtime/log.hpp"

namespace clusterkit {

class AccessMemory final : public ClusterObserver {
 public:
  // Outlive it.
  AccessMemory(Coordinator& coordinator, StorePort& store, Log& log);

  void load(UniqueFunction<void()> done);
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
