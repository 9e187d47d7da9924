// The ownership of all partitions as one node knows it. A store bases all its decisions on this.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "clients/cpp/client/shared_array.hpp"
#include "cluster/model/partition_copies.hpp"
#include "cluster/model/stores.hpp"

namespace clusterkit {

struct PartitionOwnership {
  Epoch epoch;
  // The primary is in sync and up. 0 means that no owner is.
  MemberId primary;
  // This list includes owners that are down.
  Owners owners;
  // These owners have all data of the partition.
  Owners whole;
  // These owners are catching up by a copy, and get new writes meanwhile.
  std::vector<FillingOwner> filling;
  Owners outOfSync = {};
  // While no owner is in sync, the owner that catches up merges the data of these nodes.
  Owners mergeFrom = {};
  // A partition without a primary waits for the stores of these nodes.
  std::vector<NodeId> waitsFor = {};

  bool isWhole(MemberId member) const;
  bool isOwner(MemberId member) const;
  // Returns whether a copy or a merge may read from `member` now.
  bool isSource(MemberId member) const;
  // Returns the log index that ordered `member` to copy the partition, or 0 if it has no such order.
  LogIndex orderFor(MemberId member) const;

  friend bool operator==(const PartitionOwnership&, const PartitionOwnership&) = default;
};

// StoreStatus is what the cluster knows about a store.
struct StoreStatus {
  StoreState state = StoreState::Running;
  std::uint64_t run = 0;
  LogIndex start = {};
  std::string problem = {};
};

struct OwnershipMap {
  // The epoch rises with every change of any partition.
  Epoch epoch;
  SharedArray<PartitionOwnership> partitions;
  ClusterId cluster = {};
  // This is the applied index of the state that the map was taken from.
  LogIndex index = {};
  std::map<MemberId, NodeId> nodes = {};
  std::map<MemberId, StoreStatus> stores = {};

  // A map of another cluster counts as newer, because the node now belongs to that cluster.
  bool isNewerThan(const OwnershipMap& other) const;
  // Returns an empty id for an unknown member.
  NodeId idOf(MemberId member) const;
  // Returns null if the cluster knows no store of this member.
  const StoreStatus* storeOf(MemberId member) const;
};

// Extracts the map from the state of an existing cluster. If `known` is the result for an earlier state, only
// the partitions that have changed since are extracted.
OwnershipMap ownershipOf(const ClusterState& state, const OwnershipMap& known = {});

}  // namespace clusterkit
