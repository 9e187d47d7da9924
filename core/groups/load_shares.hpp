// Shares by load. A worker's level is its load divided by its weight.
#pragma once

#include "groups/share_problem.hpp"

namespace clusterkit {

// Every partition gets a worker, the heaviest first.
void shareByLoad(ShareProblem& problem);

// New workers take from the busiest, at most their share by number. False: that is too much work for one plan.
bool fillNewWorkers(ShareProblem& problem);

// How far the highest level is above the best possible: 0.1 is 10 %. The best is the mean, unless one partition or the
// pins of one worker are heavier. Every partition has a worker.
double excessOf(const ShareProblem& problem);

// Makes up to `most` moves that help most, until no level is more than `margin` above the best. Returns the moved
// partitions. Every partition has a worker.
std::vector<std::size_t> relieveBusiest(ShareProblem& problem, double margin, std::size_t most);

}  // namespace clusterkit
