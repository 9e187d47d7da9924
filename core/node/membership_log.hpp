// Tells the log, by name, which nodes come, go and come back, when partitions move, and how the cluster's health changes: what an
// operator searches it for. Not what a node reads of the past when it starts: that is in the events. [loop]
#pragma once

#include "node/status_tracker.hpp"

namespace clusterkit {

class MembershipLog final : public ClusterObserver {
 public:
  // Registers itself; all outlive this object.
  MembershipLog(Coordinator& coordinator, const StatusTracker& status, Log& log);

  void onState(const ClusterState& state, Events events) override;
  void onRole(Role, Term, MemberId) override {}
  void onMembers(std::span<const Member>, LogIndex) override {}

 private:
  void tellOfStores(const PersistentMap<StoreRecord>& before, const ClusterState& state);

  const StatusTracker& status_;
  Log& log_;
  bool present_ = false;  // the past has been read
  bool hasLoggedMigration_ = false;
  FeatureLevel level_ = 0;
  PersistentMap<StoreRecord> stores_;
};

// A transport knows only member IDs. PeerNamingLog passes every line on, and appends the field `node` to
// peer_up, peer_down and peer_unreachable if the published state has the member. It is thread-safe, and both
// arguments must outlive it.
class PeerNamingLog final : public Log {
 public:
  PeerNamingLog(Log& log, const Coordinator& coordinator) : log_(log), coordinator_(coordinator) {}

  bool enabled(LogLevel level) const override { return log_.enabled(level); }
  void write(LogLevel level, std::string_view event, Fields fields) override;

 private:
  Log& log_;
  const Coordinator& coordinator_;
};

}  // namespace clusterkit
