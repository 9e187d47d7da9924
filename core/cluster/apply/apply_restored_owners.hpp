// Brings the data of the nodes that a restore or a recovery has removed back into the cluster
// (cluster/model/restored_owners.hpp). Only apply uses this header.
//
// The backup may be outdated, and the cluster may have taken writes since the restore. So no owner is
// preferred: the present owners merge what a returning one has, and it merges what they have.
#pragma once

#include "cluster/apply/apply_step.hpp"

namespace clusterkit {

// Records the partitions that each removed node had in `before`. Call it after the nodes are taken out.
void rememberRestoredOwners(ApplyStep& step, const ClusterState& before);
// Gives a node that has just joined the partitions of its `departed` record. That happens in the entry of its
// node_rejoin, at which an application may drop what its node does not own. Pointers to nodes become invalid.
void restoredOwnerReturns(ApplyStep& step, MemberId member, const DepartedNode& departed);

}  // namespace clusterkit
