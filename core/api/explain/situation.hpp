// What the handlers give to the explanations.
#pragma once

#include "api/common/api_answers.hpp"
#include "explain/explanation.hpp"

namespace clusterkit::http {

// As this node knows it, also without a leader. Throws RequestError before the node is in a cluster. [any]
inline explain::Situation situationOf(const Cluster& cluster) {
  const NodeView node = cluster.local.node();
  explain::Situation situation{*cluster.reader.state(), *cluster.reader.membership(), node.news,
                               node.wallTime - node.clockAhead};
  requireCluster(situation.state);
  return situation;
}

}  // namespace clusterkit::http
