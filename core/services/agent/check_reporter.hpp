// The checks of this node's services and what follows from them: the cluster is told of changes only, and services that were
// critical for too long are removed. Everything on one loop, which is not the node's.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "cluster/model/services.hpp"
#include "cluster/replication/coordinator.hpp"
#include "facade/cluster.hpp"
#include "facade/service_api.hpp"
#include "services/checks/check_runner.hpp"

namespace clusterkit {

struct ConfiguredServices {
  std::vector<ServiceRecord> services;  // with their checks
  CheckRules rules;
};

class CheckReporter {
 public:
  struct Self {
    NodeId node;
    std::uint64_t boot = 0;
  };
  // What is given outlives it, and the loop takes tasks for as long as `api` has callbacks.
  CheckReporter(EventLoop& loop, const Coordinator& coordinator, const facade::Cluster& api, Log& log,
                Self self, ConfiguredServices configured);

  void configure(ConfiguredServices configured);
  void changed();  // the cluster has other services than before
  void report(const SetCheckStatuses::Change& report, MonotonicTime deadline,
              facade::Callback<CheckStatus> done);

 private:
  struct Waiting {
    std::string check;
    CheckStatus status;
    facade::Callback<CheckStatus> done;
  };
  using Services = std::map<std::string, ServicePointer>;

  void follow();
  void registerConfigured(const ClusterState& state);
  void act();
  void tell(MonotonicTime deadline);
  void told(const facade::Answer<Outcome>& answer);
  void removeExpired();
  void propose(CommandBody command, MonotonicTime deadline, facade::Callback<Outcome> done);
  void tryAgain();

  EventLoop& loop_;
  const Coordinator& coordinator_;
  const facade::Cluster& api_;
  Log& log_;
  const Self self_;
  ConfiguredServices configured_;
  CheckRunner runner_;
  Services services_;                              // as the checks know them, by id
  bool behind_ = false;                            // the cluster has others
  bool registered_ = false;                        // the configured ones are on their way
  std::vector<SetCheckStatuses::Change> telling_;  // on their way to the cluster
  std::vector<Waiting> waiting_;
  TimerId retry_;
  Lifetime lifetime_;
};

}  // namespace clusterkit
