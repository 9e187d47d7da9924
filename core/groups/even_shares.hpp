// Distributes the partitions of a group by count.
#pragma once

#include "groups/share_problem.hpp"

namespace clusterkit {

// Gives every partition a worker, with the fewest moves. Each worker gets its share by weight to within one
// partition, as far as pins and caps allow. What exceeds all caps stays without a worker.
void shareEvenly(ShareProblem& problem);

}  // namespace clusterkit
