// Shares by number.
#pragma once

#include "groups/share_problem.hpp"

namespace clusterkit {

// Every partition gets a worker, and every worker its share by weight to within one partition, with the fewest moves.
void shareEvenly(ShareProblem& problem);

}  // namespace clusterkit
