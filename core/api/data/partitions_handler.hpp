// /v1/partitions/{id}: the partition, reports of its owners, a promotion without the newest writes.
#pragma once

#include "api/common/router.hpp"
#include "facade/cluster_api.hpp"

namespace clusterkit::http {

class PartitionsHandler {
 public:
  explicit PartitionsHandler(ClusterApi& api) : api_(api) {}
  void addTo(Router& router);

 private:
  void show(Call& call) const;
  void ready(Call& call) const;
  void promote(Call& call) const;
  void change(Call& call, CommandBody command, PartitionId partition) const;

  ClusterApi& api_;
};

}  // namespace clusterkit::http
