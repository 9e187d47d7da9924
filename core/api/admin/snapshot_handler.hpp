// GET /v1/snapshot: the whole replicated state as a file, for `clusterkit snapshot restore`.
#pragma once

#include <atomic>
#include <memory>

#include "api/common/router.hpp"
#include "facade/cluster_api.hpp"

namespace clusterkit::http {

// So many copies may be under way at once for each thread of the server: each keeps the state of its moment in memory while writes go on.
inline constexpr int kMostSnapshots = 2;

class SnapshotHandler {
 public:
  explicit SnapshotHandler(ClusterApi& api) : api_(api) {}
  void addTo(Router& router);

 private:
  void save(Call& call) const;

  ClusterApi& api_;
  std::shared_ptr<std::atomic<int>> underWay_ = std::make_shared<std::atomic<int>>(0);
};

}  // namespace clusterkit::http
