// Collects the input of explanations and simulations.
#pragma once

#include "api/common/api_answers.hpp"
#include "controller/planning/plan_cache.hpp"
#include "explain/explanation.hpp"

namespace clusterkit::http {

// Returns the situation as this node knows it, even without a leader. Throws RequestError before the node is
// in a cluster. Any thread may call it.
inline explain::Situation situationOf(const Cluster& cluster) {
  const NodeView node = cluster.local.node();
  explain::Situation situation{*cluster.reader.state(), *cluster.reader.membership(), node.news,
                               node.wallTime - node.clockAhead};
  requireCluster(situation.state);
  if (PlanCache* cache = cluster.plans)
    situation.plans = [cache](const PlanInput& input) { return cache->get(input); };
  return situation;
}

}  // namespace clusterkit::http
