// Simulates an unmodified server beside each node, with its health check and its hooks. The real
// PartitionSink calls the hooks. A server dies, freezes and restarts independently of its node.
#pragma once

#include <map>
#include <set>

#include "simulation/cluster.hpp"

namespace clusterkit::sim {

inline constexpr const char* kServiceName = "kv";

// Each write has a key of its own, so merging is the union of two sets.
using WrittenKeys = std::set<std::uint64_t>;

struct Server {
  bool responds() const { return runs && !frozen; }

  std::map<PartitionId, WrittenKeys> data;
  bool runs = false, frozen = false;
  bool wiped = true;  // It has lost its data, and has not started again.
  bool inMaintenance = false;
  std::uint64_t starts = 0;
  std::uint64_t boot = 0;  // This run of its node has the sink.
  SinkCursor cursor;
  std::set<PartitionId> calls;  // A hook is running for these.
};

// Servers also checks the invariant InSyncOwnersHaveAllWrites. The cluster must outlive it.
class Servers {
 public:
  explicit Servers(Cluster& cluster);

  Server& at(MemberId member) { return servers_[member]; }
  // Injects one fault, which ends by itself.
  void strike();
  // Hooks no longer fail without a reason.
  void calm() { calm_ = true; }
  bool allPass() const;

  void acknowledge(PartitionId partition, std::uint64_t key);
  // This rises while all in-sync owners of the partition are without their data.
  std::uint64_t losses(PartitionId partition) { return losses_[partition]; }
  // Checks the invariant against the newest state that any node has.
  void judge();
  const ClusterState& newest() const { return newest_; }
  std::size_t calls() const { return calls_; }

 private:
  class Hooks;

  void look();
  void addSink(SimNode& node);
  void check(MemberId member);
  void start(MemberId member, std::uint64_t number);
  void after(Duration most, Task task);

  Cluster& cluster_;
  Dice dice_;
  const Duration checkInterval_, maxCopyTime_;
  std::map<MemberId, Server> servers_;
  std::map<PartitionId, WrittenKeys> acknowledged_;
  std::map<PartitionId, std::uint64_t> losses_;
  ClusterState newest_;
  std::size_t calls_ = 0;
  bool calm_ = false;
};

}  // namespace clusterkit::sim
