// The checks of a cluster that has been through faults or upgrades while clients used it.
#pragma once

#include "e2e/support/test_cluster.hpp"
#include "torture/clients.hpp"
#include "torture/followers.hpp"

namespace clusterkit::test {

// Expects that nodes which have applied the same entries have the same state, whatever their versions.
// Clients may keep writing, because the nodes are compared at an index that all of them have passed.
void expectSameState(TestCluster& cluster, std::size_t nodes);

// Stops clients and followers. Expects that the first `nodes` nodes serve every key and have the same state,
// that every history is linearizable, and that every acknowledged write was applied once and reported once.
// Returns one line of statistics.
std::string expectNothingWrong(TestCluster& cluster, std::size_t nodes, Clients& clients,
                               Followers& followers);

}  // namespace clusterkit::test
