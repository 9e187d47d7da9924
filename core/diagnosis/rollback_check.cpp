#include "diagnosis/rollback_check.hpp"

#include "diagnosis/evenness.hpp"

namespace clusterkit::diagnosis {

std::string rollbackWarning(const ClusterResponse& cluster) {
  if (cluster.rolledBack.empty()) return {};
  return firstOf(cluster.rolledBack) +
         " continued without the data of the last in-sync owner, most recently at " + cluster.lastRollback +
         ", so acknowledged writes may be lost: verify the application's data; " +
         "clusterkit stores --json lists such partitions for 24 hours" +
         (cluster.hasHookApplications && !cluster.hasOwnApplications
              ? "; if a server has started on the wrong volume, restart it on the right one, and run "
                "clusterkit adopt"
              : "");
}

}  // namespace clusterkit::diagnosis
