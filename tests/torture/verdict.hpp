// What must hold of a cluster that went through something while clients worked with it.
#pragma once

#include "e2e/support/test_cluster.hpp"
#include "torture/clients.hpp"
#include "torture/followers.hpp"

namespace clusterkit::test {

// Two nodes that have applied the same entries have the same state, whatever their versions. Also while
// clients write: the nodes are compared at an index that all of them have passed.
void expectSameState(TestCluster& cluster, std::size_t nodes);

// Stops clients and followers. The first `nodes` nodes must serve every key and have the same state, every
// history must have an order that explains it, and every acknowledged write must have happened and been told
// of once. Returns a line of figures.
std::string expectNothingWrong(TestCluster& cluster, std::size_t nodes, Clients& clients,
                               Followers& followers);

}  // namespace clusterkit::test
