// The applications' stores: /v1/stores; /v1/nodes/{id}/store, where one starts and reports; /v1/nodes/{id}/partitions.
#pragma once

#include "api/common/router.hpp"
#include "facade/cluster_api.hpp"
#include "http/common/errors.hpp"

namespace clusterkit::http {

// The refusal of a store that has the data of another cluster.
Error foreignData(std::string problem);

class StoresHandler {
 public:
  explicit StoresHandler(ClusterApi& api) : api_(api) {}
  void addTo(Router& router);

 private:
  void list(Call& call) const;
  void adopt(Call& call) const;
  void partitions(Call& call) const;
  void start(Call& call) const;
  void heartbeat(Call& call) const;
  void failure(Call& call) const;
  void sync(Call& call) const;
  void report(Call& call, CommandBody command) const;

  ClusterApi& api_;
};

}  // namespace clusterkit::http
