// Distributes the partitions of a group by load. A worker's level is its load divided by its weight.
#pragma once

#include "groups/share_problem.hpp"

namespace clusterkit {

// Gives each partition without a worker to the worker with the lowest level, the heaviest partition first.
// No function here gives a worker more than its cap.
void shareByLoad(ShareProblem& problem);

// Moves partitions from the busiest workers to the new ones, which get at most their share by count. Returns
// false if it stopped early because that was too much work for one plan.
bool fillNewWorkers(ShareProblem& problem);

// Returns how far the highest level is above the best possible one: 0.1 means 10 %. The best level is the
// mean, unless a single partition or the pins of one worker are heavier. Every partition must have a worker.
double excessOf(const ShareProblem& problem);

// Makes up to `most` of the most helpful moves, until no level is more than the fraction `margin` above the
// best. Returns the moved partitions. Every partition must have a worker.
std::vector<std::size_t> relieveBusiest(ShareProblem& problem, double margin, std::size_t most);

}  // namespace clusterkit
