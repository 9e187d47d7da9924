// Who has what of every partition, as one node knows it: all that a store goes by.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "cluster/model/partition_copies.hpp"
#include "cluster/model/stores.hpp"

namespace clusterkit {

struct PartitionOwnership {
  Epoch epoch;
  MemberId primary;  // whole and up; 0: nobody is
  Owners owners;     // also those that are down
  Owners whole;
  std::vector<FillingOwner> filling;
  Owners outOfSync = {};
  Owners mergeFrom = {};              // while nobody is whole: what the filling owner copies
  std::vector<NodeId> waitsFor = {};  // without a primary

  bool isWhole(MemberId member) const;
  bool isOwner(MemberId member) const;
  LogIndex orderFor(MemberId member) const;  // to copy; 0: it has none
};

// What the cluster knows of a store.
struct StoreStanding {
  StoreState state = StoreState::Running;
  std::uint64_t run = 0;
  LogIndex start = {};
  std::string problem = {};
};

struct OwnershipMap {
  Epoch epoch;  // rises with every change of any partition
  std::vector<PartitionOwnership> partitions;
  ClusterId cluster = {};
  LogIndex index = {};  // of the state
  std::map<MemberId, NodeId> nodes = {};
  bool tracksStores = false;  // the cluster has feature level 2
  std::map<MemberId, StoreStanding> stores = {};

  // A map of another cluster counts as newer: the node has begun a new life.
  bool isNewerThan(const OwnershipMap& other) const;
  NodeId idOf(MemberId member) const;
  const StoreStanding* storeOf(MemberId member) const;  // null: the cluster knows of none
};

OwnershipMap ownershipOf(const ClusterState& state);

}  // namespace clusterkit
