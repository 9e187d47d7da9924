// Checks the servers' data against the writes that clients have had confirmed.
#pragma once

#include "simulation/applications/server.hpp"

namespace clusterkit::sim {

// DataInvariants reports violations to the cluster's verdict. The cluster and the servers must outlive it.
class DataInvariants {
 public:
  DataInvariants(Cluster& cluster, ServerMap& servers) : cluster_(cluster), servers_(servers) {}

  // This rises whenever the guarantee ends for the partition's writes so far.
  std::uint64_t losses(PartitionId partition) { return losses_[partition]; }
  // Returns the writes that every in-sync owner must have.
  const WrittenKeys& guaranteed(PartitionId partition) { return guaranteed_[partition]; }
  void confirmed(PartitionId partition, std::uint64_t key);
  void copied(std::uint64_t key) { copied_.insert(key); }

  // Checks InSyncOwnersHaveAllWrites against the newest state that any node has.
  void check();
  // Checks NoDropOfTheLastCopy and DropsOnlyWhatWasCopied. The node had applied `known` when it made the
  // call.
  void checkDrop(MemberId member, PartitionId partition, LogIndex known);
  // Checks InSyncOwnersAgree. Call it when the cluster has settled.
  void checkAgreement();
  const ClusterState& newest() const { return newest_; }

 private:
  void checkPartition(PartitionId partition);

  Cluster& cluster_;
  ServerMap& servers_;
  // A write leaves `guaranteed_` at a loss, but stays in `confirmed_`, because a server may still have it.
  std::map<PartitionId, WrittenKeys> guaranteed_, confirmed_;
  std::map<PartitionId, std::uint64_t> losses_;
  WrittenKeys copied_;
  ClusterState newest_;
};

}  // namespace clusterkit::sim
